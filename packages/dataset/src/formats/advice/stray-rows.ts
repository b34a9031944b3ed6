// Finds the rows inside a table that are no data, and the remedy that leaves out exactly these rows.
import { hasTotalWord } from "../text/odd-rows.ts";
import { quoted, valueCode } from "./advised-options.ts";
import { findSumRows } from "./sum-rows.ts";
import { cellKindOf, namesBalance, shapeOf, type Line, type Shape } from "./table-lines.ts";

/** Rows of one kind. */
export interface Strays {
  readonly kind: "header" | "balance" | "heading" | "continuation" | "total";
  readonly lines: readonly Line[];
  /** A sentence about them. */
  readonly what: string;
  /** `sure`: the printed call leaves them out. `likely`: a read warns. `possible`: only a comment of the printed call names them. */
  readonly certainty: "sure" | "likely" | "possible";
  /** Values that these rows have, and no others. undefined: there are none, or too many. */
  readonly labels: readonly string[] | undefined;
}

interface Rule extends Pick<Strays, "kind" | "certainty"> {
  readonly fits: (line: Line) => boolean;
}

export interface Table {
  readonly lines: readonly Line[];
  /** The last row of the header. undefined: there is none. */
  readonly header: Line | undefined;
  /** True if no rows are missing between the lines. */
  readonly isWhole: boolean;
}

const labelsMax = 20;

/** The description of one row of each kind, and of several. */
const descriptions = {
  header: ["a repeated header", "repeated headers"],
  balance: ["a balance, which a sum would count", "balances, which a sum would count"],
  heading: ["a heading or a note", "headings or notes"],
  continuation: ["a note or the continuation of another row", "notes or continuations of other rows"],
  total: ["a row of totals, which a sum would count again", "totals, which a sum would count again"],
} as const;

export function findStrays({ lines, header, isWhole }: Table): readonly Strays[] {
  const shape = shapeOf(lines);
  if (shape.kinds.size === 0) return [];
  const found: Strays[] = [];
  let rest: readonly Line[] = lines.filter(({ filled }) => filled.length > 0);
  /** Each row belongs to the first rule that takes it. */
  const take = ({ kind, certainty, fits }: Rule): void => {
    const own = rest.filter(fits);
    const [first] = own;
    // If most rows have no number, the numbers are only missing.
    const isMissing = kind === "heading" || kind === "continuation";
    if (first === undefined || own.length === rest.length || (isMissing && 2 * own.length > lines.length)) return;
    rest = rest.filter((line) => !fits(line));
    const labels = labelsOf(own, rest);
    const label = quoted(labels?.[0] ?? wordsOf(first)[0] ?? first.cells.join());
    const [one, several] = descriptions[kind];
    const verb = certainty === "possible" ? "may be" : own.length === 1 ? "looks like" : "look like";
    const what =
      own.length === 1 ? `the row ${label} ${verb} ${one}` : `${own.length} rows such as ${label} ${verb} ${several}`;
    found.push({ kind, lines: own, what, labels, certainty: certainty === "sure" && !labels ? "likely" : certainty });
  };
  for (const rule of rulesForWords(rest, header, shape)) take(rule);
  for (const rule of rulesForSums(rest, shape, isWhole)) take(rule);
  return found;
}

function rulesForWords(lines: readonly Line[], header: Line | undefined, shape: Shape): readonly Rule[] {
  const kinds = [...shape.kinds];
  const [first = 0] = shape.used;
  // A sign for a missing number shows that a row has data.
  const bare = new Set(
    lines.filter(({ cells }) => kinds.every(([at]) => !cells[at] || cellKindOf(cells[at]) === "text")),
  );
  const hasKey = lines.every((line) => bare.has(line) || line.cells[first]);
  return [
    {
      kind: "header",
      certainty: "sure",
      fits: ({ cells }) => cells[0] === header?.cells[0] && cells.join() === header?.cells.join(),
    },
    {
      kind: "balance",
      certainty: kinds.some(([, kind]) => kind === "date") ? "sure" : "possible",
      fits: ({ cells }) => cells.some(namesBalance),
    },
    {
      kind: "heading",
      certainty: shape.width > 2 ? "sure" : "possible",
      fits: (line) => bare.has(line) && line.filled.at(-1) === first && shape.kinds.has(first),
    },
    { kind: "continuation", certainty: "likely", fits: (line) => hasKey && bare.has(line) && !line.cells[first] },
    {
      kind: "heading",
      certainty: startsWithHeading(lines, bare, shape) ? "likely" : "possible",
      fits: (line) => bare.has(line),
    },
  ];
}

function rulesForSums(lines: readonly Line[], shape: Shape, isWhole: boolean): readonly Rule[] {
  const { total, subtotals } = findSumRows(lines, shape, isWhole);
  const [top] = lines;
  const labelColumns = shape.used.filter((at) => shape.kinds.get(at) !== "number").slice(0, 4);
  const isLabeled = ({ cells }: Line): boolean =>
    labelColumns.some((at) => (cells[at]?.length ?? 0) < 50 && hasTotalWord(cells[at]));
  // A payment may equal others together, but it has a date.
  const isDated = ({ cells }: Line): boolean =>
    [...shape.kinds].some(([at, kind]) => kind === "date" && cellKindOf(cells[at]) === kind);
  const isPlaced = total !== undefined && (total === top || total === lines.at(-1) || isLabeled(total));
  const summing = new Set(subtotals.filter((line) => !isDated(line)));
  // Among many rows with a name such as `TotalEnergies`, a few equal their neighbors by chance.
  const labelsSums = 4 * subtotals.filter(isLabeled).length >= lines.filter(isLabeled).length;
  return [
    {
      kind: "total",
      certainty: isPlaced && !isDated(total) ? "sure" : "possible",
      fits: (line) => line === total,
    },
    { kind: "total", certainty: labelsSums ? "likely" : "possible", fits: isLabeled },
    { kind: "total", certainty: top && summing.has(top) ? "likely" : "possible", fits: (line) => summing.has(line) },
  ];
}

/** A row whose values are all missing looks like a heading. But the first heading is the first row, and data follows it. */
function startsWithHeading([line, next]: readonly Line[], bare: ReadonlySet<Line>, { width }: Shape): boolean {
  if (line === undefined || next === undefined || !bare.has(line) || bare.has(next)) return false;
  return width > 2 && line.filled.length === 1 && !/^\S*\d\S*$/.test(line.cells.join(""));
}

/** Returns the words of a row, those for totals and balances first. */
function wordsOf({ cells }: Line): readonly string[] {
  const words = cells.filter((cell) => cellKindOf(cell) === "text" && !/[\r\n]/.test(cell));
  return [...words.filter((word) => hasTotalWord(word) || namesBalance(word)), ...words];
}

function labelsOf(own: readonly Line[], others: readonly Line[]): readonly string[] | undefined {
  const used = new Set(others.flatMap(({ cells }) => cells));
  const labels = new Set<string>();
  for (const line of own) {
    const label = wordsOf(line).find((word) => !used.has(word));
    if (label === undefined || labels.add(label).size > labelsMax) return undefined;
  }
  return [...labels];
}

/** Returns the way to leave rows out. `skipped`: the labels that the call has without them. */
export function strayRemedy(
  { lines: own, labels }: Strays,
  { lines, header }: Table,
  skipped: readonly string[],
): string {
  const taken = new Set(own);
  const key = header?.filled.find((at) => lines.every((line) => taken.has(line) === !line.cells[at]));
  const name = header?.cells[key ?? -1];
  // A condition also holds for the next export.
  if (name !== undefined && (labels === undefined || labels.length > 3))
    return `if so, add .filter(col(${valueCode(name)}).isNotNull())`;
  if (labels === undefined) return "if so, filter such rows out";
  return `if so, pass skipRowsWith: ${valueCode([...skipped, ...labels])}`;
}
