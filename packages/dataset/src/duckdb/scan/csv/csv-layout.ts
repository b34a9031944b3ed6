import { plainName } from "../../../files/location.ts";
import { parseCsv } from "../../../formats/csv/csv-records.ts";
import { isForm } from "../../../formats/csv/csv-sample.ts";
import type { CsvFault, CsvForm, CsvHints } from "../../../formats/csv/sniff-csv.ts";
import { mayHaveOddRows, type TableLayout } from "../../../formats/text/odd-rows.ts";
import { tailOf, type TextSample } from "../../../formats/text/text-sample.ts";
import type { ScanNode } from "../../../plan/plan-node.ts";
import type { ScanFile } from "../scan-format.ts";

interface Looked {
  readonly scan: ScanNode;
  readonly sample: TextSample;
  readonly hints: CsvHints;
  readonly form: CsvForm | CsvFault;
  /** The position of the file in its scan. */
  readonly position: number;
}

/** Number of first files in which odd rows inside the table count. The search that they start takes ten times as long as a small file. */
const searchedFilesMax = 8;

/** Returns the options that find the table of a file. undefined: the present ones do. A plain table does not load the advice. */
export async function layoutOfCsv(
  file: ScanFile,
  { scan, sample, hints, form, position }: Looked,
): Promise<TableLayout | undefined> {
  const { readsAsSpark, isSalvaged, until } = scan.options;
  if (readsAsSpark === true || isSalvaged === true) return undefined;
  const tail =
    position === 0 && !sample.reachesEnd && until === undefined ? await tailOf(file, sample.encoding) : undefined;
  // `until` may have ended the table among its titles.
  const mayBeTitles = until !== undefined && isForm(form) && form.names.length === 1;
  if (isForm(form) && !mayBeTitles && !mayBeOdd(form, { ...sample, tail }, { hints, position })) return undefined;
  const layout = await (await import("../../../formats/advice/propose-csv.ts")).proposeCsv({ ...sample, tail }, scan);
  return layout && { ...layout, place: plainName(file.path) };
}

function mayBeOdd(
  { names, rows, separator }: CsvForm,
  { text, reachesEnd, tail }: TextSample & { readonly tail: string | undefined },
  { hints, position }: Pick<Looked, "hints" | "position">,
): boolean {
  if (names.length === 1)
    return hints.separator === undefined && rows.slice(0, 60).some(({ values }) => /[;\t]/.test(values[0] ?? ""));
  // Among strings, a repeated header is a plain row.
  const top = text.slice(0, text.indexOf("\n") + 1);
  if (hints.hasHeader && top.trim() !== "" && text.includes(`\n${top}`)) return true;
  // The reader has named the columns that the header leaves empty.
  const header = hints.hasHeader ? names.map((name) => name?.replace(/^column\d+$/, "")) : names;
  const search = { hasEnd: reachesEnd, looksInside: position < searchedFilesMax };
  if (mayHaveOddRows(header, rows, search) || rows.some(({ isMisquoted }) => isMisquoted)) return true;
  return (
    tail !== undefined &&
    mayHaveOddRows(header, parseCsv({ text: tail, reachesEnd: true }, { ...hints, separator }), { hasEnd: true })
  );
}
