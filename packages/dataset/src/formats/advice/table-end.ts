import { amountOf, decimalOf, hasTotalWord } from "../text/odd-rows.ts";
import { totalLabel } from "../text/spellings.ts";
import { limitTest } from "./data-rows.ts";
import {
  cellKindOf,
  fitOf,
  hasNames,
  isData,
  isSolid,
  namesBalance,
  noteStart,
  shapeOf,
  type Line,
  type Shape,
} from "./table-lines.ts";

/** The end of a table, by positions among the rows below its header that are not empty. */
export interface TableEnd {
  /** The first row of totals. Without totals, it equals `notes`. */
  readonly totals: number;
  /** The first note, or the start of another table. The number of rows: there is neither. */
  readonly notes: number;
  /** The start of another table. undefined: there is none. */
  readonly other: number | undefined;
  /** True if an empty row sets the notes apart, and none of them has a number or a date of the table. */
  readonly isSure: boolean;
}

export interface Extent {
  /** True if the last row is that of the file. */
  readonly hasEnd: boolean;
  /** True if no rows are missing between the first and the last ones. */
  readonly isWhole: boolean;
}

/** Maximum number of rows of totals, such as a subtotal and a total. */
const totalsMax = 3;
/** Maximum number of rows in the header of another table. */
const headerRowsMax = 4;

/** `header`: the last row of the header. undefined: there is none. */
export function findEnd(lines: readonly Line[], header: Line | undefined, { hasEnd, isWhole }: Extent): TableEnd {
  const shape = shapeOf(lines);
  const other = findOtherTable(lines, header, { shape, isWhole });
  const hasOtherTable = other !== undefined;
  const own = lines.slice(0, other);
  if (!hasEnd && !hasOtherTable) return { totals: own.length, notes: own.length, other, isSure: false };
  const isSummary = summaryTest(own, shape);
  const fields = lines.find((line) => isSolid(line, shape))?.row.values.length ?? 0;
  const last = own.findLastIndex(
    (line) =>
      isSolid(line, shape) && !isSummary(line) && (line.row.values.length >= fields || !isNote(line, own, shape)),
  );
  const isBeyond = (line: Line): boolean =>
    line.isApart ||
    isNote(line, own, shape) ||
    (line.row.values.length < fields && (!isData(line, shape) || fitOf(line, shape).words > 0));
  const first = last < 0 ? -1 : own.findIndex((line, at) => at > last && isBeyond(line));
  const proposed = first < 0 ? own.length : first;
  /** Counts the rows from a position on, up to the last one that has the shape of the data. */
  const dataCountIn = (from: number, to: number): number => {
    if (from === to) return 0;
    const limitOf = limitTest(own.slice(0, from), shape);
    return own.slice(from, to).findLastIndex((line) => limitOf(line) !== "remove") + 1;
  };
  const notes = proposed + dataCountIn(proposed, own.length);
  let totals = notes;
  const endsWithTotal = (rows: readonly Line[]): boolean => {
    // A total may or may not count an opening balance.
    const hasBalance = rows[0]?.cells.some(namesBalance) === true;
    const evidence = (hasBalance ? [rows, rows.slice(1)] : [rows]).map((one) =>
      evidenceOfTotal(one, shape, isWhole || hasOtherTable),
    );
    return evidence.includes("sums") || (evidence.includes("label") && dataCountIn(rows.length - 1, rows.length) === 0);
  };
  while (notes - totals < totalsMax && totals > 2 && endsWithTotal(own.slice(0, totals))) totals -= 1;
  const below = own.slice(notes);
  const isSure =
    !hasOtherTable &&
    below[0]?.isApart === true &&
    below.every((line) => !isData(line, shape) && line.filled.length <= 2);
  return { totals, notes, other, isSure };
}

function findOtherTable(
  lines: readonly Line[],
  header: Line | undefined,
  { shape, isWhole }: { readonly shape: Shape; readonly isWhole: boolean },
): number | undefined {
  let other = lines.findIndex((line, at) => {
    if (at === 0) return false;
    // Without a title of its own, the same header starts a page of the same table.
    if (line.cells[0] === header?.cells[0] && line.cells.join() === header?.cells.join()) return false;
    if (line.isApart && shape.kinds.size === 0) return header !== undefined && variesHeader(line, header);
    if (line.isApart || isNarrower(lines, at)) return startsTable(lines, at, shape);
    const next = line.filled.length === 1 ? at + 1 : at;
    const isNew =
      isFullHeader(lines.slice(next, next + headerRowsMax + 1), shape) &&
      lines[next]?.cells.join() !== header?.cells.join();
    return isWhole && isNew && startsTable(lines, at, shape);
  });
  if (other < 0) return undefined;
  // A row of years may be the top of its header.
  const { values, periods } = fitOf(lines[other - 1] as Line, shape);
  if (values === 0 && periods > 1 && lines[other]?.isApart === false) other -= 1;
  return other;
}

/** Returns the test for a row such as `Average` or `Change` in a series, whose other rows start with a date or have a year in their label. */
function summaryTest(lines: readonly Line[], { used: [first = 0] }: Shape): (line: Line) => boolean {
  const labels = lines.slice(0, 200).flatMap(({ cells, filled }) => (filled.length > 1 ? (cells[first] ?? "") : []));
  const periods = labels.filter(
    (label) => /^(?:Q\d\W*)?(?:19|20)\d\d(?!\d)/.test(label) || cellKindOf(label) === "date",
  );
  const isSeries = periods.length > 3 && periods.length > 0.6 * labels.length;
  return ({ cells }) => isSeries && /^\D+$/.test(cells[first] ?? "") && !hasTotalWord(cells[first]);
}

/** True if a row has most names of the header, and another one. */
function variesHeader({ cells }: Line, header: Line): boolean {
  const count = header.filled.filter((at) => cells[at] === header.cells[at]).length;
  return count > 1 && count < header.filled.length && 2 * count > header.filled.length;
}

/** True if the first row has different names above most numbers of the next row of data, which a row with missing values has not. */
function isFullHeader([line, ...below]: readonly Line[], shape: Shape): boolean {
  // A code such as `3364-9` is no name.
  const cells = line?.cells.map((cell) => (/\p{L}{2}|^\D/u.test(cell) ? cell : "")) ?? [];
  const words = line === undefined ? 0 : fitOf({ ...line, cells }, shape).words;
  if (words <= 2) return false;
  const row = below.find((one) => isData(one, shape));
  const names = new Set([...shape.kinds.keys()].map((at) => line?.cells[at]).filter(Boolean));
  return 4 * words >= 3 * (row === undefined ? shape.kinds.size : fitOf(row, shape).values) && names.size > 1;
}

/** True if a row and the next one have another number of fields than the row before. */
function isNarrower(lines: readonly Line[], at: number): boolean {
  const [before, own, next] = lines.slice(at - 1, at + 2).map(({ row }) => row.values.length);
  return own === next && own !== before && own !== 1 && at > 2;
}

/** True if a header and rows follow, perhaps after titles. */
function startsTable(lines: readonly Line[], from: number, shape: Shape): boolean {
  const next = lines.slice(from, from + 5);
  const at = next.findIndex(({ filled }) => filled.length > 1);
  const header = next[at];
  const below = lines.slice(from + at + 1, from + at + 1 + headerRowsMax);
  if (header === undefined || !hasNames(header, shape) || fitOf(header, shape).values > 0) return false;
  const hasValues = ({ cells }: Line): boolean => cells.some((cell) => /^(?:number|date)$/.test(cellKindOf(cell)));
  // Further rows of the header have names too.
  const row = below.find((line) => hasValues(line) || fitOf(line, shape).words < 2);
  if (row === undefined || !hasValues(row)) return false;
  // A few words above rows that fit the same columns are the heading of a section.
  const named = new Set([header, ...below.slice(0, below.indexOf(row))].flatMap(({ filled }) => filled));
  const { values } = fitOf(row, shape);
  if (values > 2 * named.size && 4 * values >= 3 * shape.kinds.size) return false;
  return (
    !header.cells.some((cell) => cellKindOf(cell) === "number") &&
    lines.slice(0, from).some((line) => isSolid(line, shape))
  );
}

/** True for a row that differs from the table in more than its missing values. */
function isNote(line: Line, lines: readonly Line[], shape: Shape): boolean {
  const [at = 0] = line.filled;
  const text = line.cells[at] ?? "";
  if (hasTotalWord(text) && isData(line, shape)) return false;
  const { values, words } = fitOf(line, shape);
  const isLabel = at === shape.used[0] && shape.kinds.has(at) && cellKindOf(text) === "text";
  if (
    isLabel &&
    (line.filled.length < shape.width ? values === 0 || line.filled.length <= 2 : values === 0 && words > 1)
  )
    return true;
  // Sources or remarks may stand below their columns.
  if (at !== shape.used[0] && words > 1 && words === line.filled.length) return true;
  if (line.filled.length > 2 || values > 0) return false;
  const others = lines
    .slice(0, 200)
    .filter((one) => one.filled.length > line.filled.length)
    .map(({ cells }) => cells[at] ?? "");
  if (noteStart.test(text)) return !others.some((other) => noteStart.test(other));
  return (
    (line.filled.length === 1 && words > 0) ||
    (text.length > 30 && others.length > 0 && others.every(({ length }) => 1.5 * length < text.length))
  );
}

/**
 * Tells why the last row is a total. A row that is labeled as a total, or lacks its label, needs one sum. Any other row needs sums that
 * are unlikely by chance. undefined: it is no total.
 */
function evidenceOfTotal(lines: readonly Line[], shape: Shape, isWhole: boolean): "sums" | "label" | undefined {
  const last = lines.at(-1) as Line;
  const labelOf = ({ cells, filled }: Line): string => cells[filled[0] ?? 0] ?? "";
  const above = lines.slice(0, -1);
  const countsUp = (at: number): boolean =>
    above.length > 3 &&
    above.slice(-3).every(({ cells }, index) => Number(cells[at]) + 3 - index === Number(last.cells[at]));
  const numbers = last.filled.filter(
    (at) => !countsUp(at) && shape.kinds.get(at) === "number" && /^(?:number|year)$/.test(cellKindOf(last.cells[at])),
  );
  if (numbers.length === 0) return undefined;
  const hasLabel = totalLabel.test(labelOf(last)) && !above.some((line) => labelOf(line) === labelOf(last));
  const [first = 0] = shape.used;
  const hasWord = hasLabel || last.cells.some(hasTotalWord);
  const lacking = shape.used.filter((at) => !last.cells[at] && above.every(({ cells }) => cells[at]));
  const isOnlyTotal = last.cells.some(
    (cell, at) => hasTotalWord(cell) && !above.some(({ cells }) => hasTotalWord(cells[at])),
  );
  // The sale of all that was bought has the sum too, but it also has a date and a description.
  const kinds = last.cells.map((cell) => cellKindOf(cell));
  if (!hasWord && (kinds.includes("date") || kinds.filter((kind) => kind === "text").length > 2)) return undefined;
  // A label among dates, or in a row that lacks values, is no name.
  const isOdd = shape.kinds.has(first)
    ? cellKindOf(last.cells[first]) === "text"
    : 2 * last.filled.length <= shape.width;
  const isLabeled =
    hasLabel ||
    (isOnlyTotal &&
      (isOdd || /^(?:column|overall) totals?$/i.test(labelOf(last)) || (lacking.length > 1 && above.length > 3)));
  const parts = above.filter((line) => !/^(?:sub|grand )?-?total|total$/i.test(labelOf(line)));
  const lacksLabel = last.cells[first] === "" && parts.every(({ cells }) => cells[first] !== "");
  const isMarked = lacksLabel || hasWord;
  const sums = numbers.filter((at) => {
    const texts = parts.map(({ cells }) => cells[at] ?? "");
    const decimal = decimalOf([last.cells[at], ...texts]);
    const amounts = texts.map((text) => amountOf(text, decimal)).filter((amount) => amount !== 0);
    const sum = amounts.reduce((a, b) => a + b, 0);
    const total = amountOf(last.cells[at], decimal);
    if (total === 0)
      return isLabeled && amounts.length === 0 && numbers.every((one) => last.cells[one] === last.cells[at]);
    if (!isWhole) return isMarked && sum !== 0 && total / sum >= 1;
    const isLarge = Math.abs(total) >= 1000 || !Number.isInteger(total);
    // Published tables round each number by itself.
    const tolerance = isMarked && isLarge ? 1e-3 : 1e-9;
    const countMin = isMarked || (isLarge && new Set(amounts).size > 1 && numbers.length > 1) ? 2 : 3;
    // Subtotals without such a label count each part twice.
    const times = hasWord && amounts.length > 3 ? [1, 2] : [1];
    return amounts.length >= countMin && times.some((factor) => Math.abs(sum / total / factor - 1) < tolerance);
  });
  if (hasWord && hasTwoParts(last, above.slice(-200), numbers)) return "sums";
  const isTelling = (at: number): boolean => (last.cells[at]?.match(/[1-9]/g)?.length ?? 0) >= 4 && parts.length > 3;
  if (isMarked ? sums.length > 0 : 2 * sums.length > numbers.length || sums.some(isTelling)) return "sums";
  return isLabeled ? "label" : undefined;
}

/** True if two rows add up to a total in several columns, as the subtotals of its parts do. */
function hasTwoParts(total: Line, lines: readonly Line[], columns: readonly number[]): boolean {
  const amountsOf = ({ cells }: Line): readonly number[] =>
    columns.map((at) => amountOf(cells[at], decimalOf([cells[at]])));
  const totals = amountsOf(total);
  const rows = lines.map(amountsOf);
  // Among many pairs, one fits two columns by chance.
  const chanceCount = lines.length > 20 ? 2 : 1;
  const addUp = (a: readonly number[], b: readonly number[]): boolean =>
    totals.filter((sum, at) => a[at] !== 0 && b[at] !== 0 && (a[at] ?? 0) + (b[at] ?? 0) === sum).length >
    Math.max(chanceCount, totals.length / 3);
  return rows.some((a, index) => rows.slice(0, index).some((b) => addUp(a, b)));
}
