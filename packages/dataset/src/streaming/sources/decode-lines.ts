import { isUtf8 } from "node:buffer";
import { DatasetError } from "../../base/dataset-error.ts";
import { DamagedRow } from "./queue-source.ts";

/** Converts lines to rows with the column `value`. The last line needs no line end. `place` names their origin. */
export function decodeLines(bytes: Buffer, place: string): readonly (DamagedRow | { readonly value: string })[] {
  const isValid = isUtf8(bytes);
  const lines = bytes.toString(isValid ? "utf8" : "latin1").split(/\r?\n/);
  if (lines.at(-1) === "") lines.pop();
  if (isValid) return lines.map((value) => ({ value }));
  return lines.map((line) => {
    const content = Buffer.from(line, "latin1");
    const row = { value: String(content) };
    if (isUtf8(content)) return row;
    return new DamagedRow(row, {
      place,
      content,
      error: new DatasetError("invalid-value", `a line of ${place} has invalid UTF-8`),
    });
  });
}
