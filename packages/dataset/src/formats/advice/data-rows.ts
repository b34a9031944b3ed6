// The limit of all advice that removes rows, whichever rule proposes it.
import { hasTotalWord, statisticIn } from "../text/odd-rows.ts";
import { totalLabel } from "../text/spellings.ts";
import { cellKindOf, isSolid, namesBalance, noteStart, type Line, type Shape } from "./table-lines.ts";

/**
 * The most that advice may do with a row, unless arithmetic proves that the row is a total or a summary.
 * - `remove`: the row lacks the shape of the data.
 * - `offer`: the row has that shape, so the user decides.
 * - `keep`: the row also has a date or a code, as the data does.
 */
export type Limit = "remove" | "offer" | "keep";

interface Column {
  readonly forms: ReadonlySet<string>;
  readonly lengthMax: number;
  /** The pattern of its codes, such as `AA9`. undefined: its values differ in pattern, or do not identify rows. */
  readonly code: string | undefined;
}

/** Number of rows at each end of the data with which a row is compared. */
const nearRows = 200;

/** `data`: the rows that the advice leaves in the table. */
export function limitTest(data: readonly Line[], shape: Shape): (line: Line) => Limit {
  const near = data.filter((line, at) => (at < nearRows || at >= data.length - nearRows) && isSolid(line, shape));
  const [first = 0] = shape.used;
  const columns = new Map(shape.used.map((at) => [at, columnOf(near, at, at === first)]));
  return ({ cells, filled }) => {
    const own = filled.filter((at) => formOf(cells[at]) !== "none");
    const fits = (at: number): boolean => columns.get(at)?.forms.has(formOf(cells[at])) === true;
    if (filled.length < 2 || !own.every(fits) || cells.some(namesBalance)) return "remove";
    const hasCode = own.some((at) => columns.get(at)?.code === patternOf(cells[at]));
    const hasKey =
      own.some((at) => formOf(cells[at]) === "date") || (hasCode && !cells.some((cell) => totalLabel.test(cell)));
    const isComplete = [...columns].every(([at, { forms }]) => Boolean(cells[at]) || forms.has("none"));
    if (hasKey) return isComplete || !cells.some(namesSummary) ? "keep" : "remove";
    const isNote = (at: number): boolean =>
      formOf(cells[at]) === "text" &&
      (noteStart.test(cells[at] ?? "") || (cells[at]?.length ?? 0) > 20 + 2 * (columns.get(at)?.lengthMax ?? 0));
    return isComplete && !own.some(isNote) ? "offer" : "remove";
  };
}

/** True if an option may be offered that removes so many rows of a table. */
export function mayOffer(removedCount: number, rowCount: number): boolean {
  return 2 * removedCount <= rowCount;
}

export function namesSummary(cell: string): boolean {
  return hasTotalWord(cell) || statisticIn(cell) === "clear" || /balance|saldo|solde\b|kontostand/i.test(cell);
}

/** A code with digits, such as `S00101`, fits a column of numbers. */
function formOf(cell: string = ""): string {
  const kind = cellKindOf(cell);
  if (kind === "number" && cell.endsWith("%")) return "percent";
  return kind === "year" || (kind === "text" && /^[A-Z]*\d[A-Z\d]*$/.test(cell)) ? "number" : kind;
}

function patternOf(cell: string = ""): string {
  return cell.replaceAll(/[A-Z]/g, "A").replaceAll(/\d/g, "9");
}

/** Digits alone are a code only in the first column, because amounts may have one length, too. */
function columnOf(lines: readonly Line[], at: number, isFirst: boolean): Column {
  const texts = lines.map(({ cells }) => cells[at] ?? "");
  const [pattern = "", other] = new Set(texts.map(patternOf));
  const isCode = /^[A9][A9-]+$/.test(pattern) && (isFirst || pattern.includes("A"));
  const isKey = isCode && other === undefined && texts.length > 2 && new Set(texts).size === texts.length;
  return {
    forms: new Set(texts.map(formOf)),
    lengthMax: Math.max(0, ...texts.map(({ length }) => length)),
    code: isKey ? pattern : undefined,
  };
}
