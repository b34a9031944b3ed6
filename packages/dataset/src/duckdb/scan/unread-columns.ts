import { warnAt } from "../../base/warnings/warn-at.ts";
import { plainName } from "../../files/location.ts";

const namesMax = 10;

/** Says that a file has columns that the frame lacks. */
export function unreadText(names: readonly string[], reason: string): string {
  const shown = names.slice(0, namesMax).map((name) => JSON.stringify(name));
  const list = `${shown.join(", ")}${names.length > namesMax ? ` and ${names.length - namesMax} more` : ""}`;
  return `${names.length === 1 ? `column ${list} is` : `columns ${list} are`} not read, ${reason}`;
}

/** Does nothing if there are no names. */
export function warnOfUnread(file: string, names: readonly string[], reason: string): void {
  if (names.length > 0)
    warnAt("TUTTI_DROPPED_DATA", plainName(file), unreadText(names, reason), { kind: "of-inference" });
}
