// Finds the rows inside a table that are no data, and the remedy that leaves out exactly these rows.
import { hasTotalWord, repeatsHeader } from "../text/odd-rows.ts";
import { quoted, valueCode } from "./advised-options.ts";
import { limitTest, mayOffer } from "./data-rows.ts";
import { findDailySums, findSumRows } from "./sum-rows.ts";
import { findSummaries, type Certainty } from "./summary-rows.ts";
import { cellKindOf, namesBalance, shapeOf, type Line, type Shape } from "./table-lines.ts";

/** Rows of one kind. */
export interface Strays {
  readonly kind: "header" | "balance" | "heading" | "continuation" | "total" | "summary";
  readonly lines: readonly Line[];
  /** A sentence about them. */
  readonly what: string;
  readonly certainty: Certainty;
  /** Values that these rows have, and no others. undefined: there are none, or too many. */
  readonly labels: readonly string[] | undefined;
}

interface Rule extends Pick<Strays, "kind" | "certainty"> {
  readonly fits: (line: Line) => boolean;
  /** True if arithmetic, or a comparison with the header, shows that a row is no data. Default: false. */
  readonly proves?: (line: Line) => boolean;
}

export interface Table {
  readonly lines: readonly Line[];
  /** The last row of the header. undefined: there is none. */
  readonly header: Line | undefined;
  /** All rows of the header. */
  readonly heads: readonly Line[];
  /** True if no rows are missing between the lines. */
  readonly isWhole: boolean;
  /** The value of `skipLastRows` with which the table ends at its last line. undefined: its end was not read. */
  readonly skipLastRows: number | undefined;
}

const labelsMax = 20;

/** The description of one row of each kind, and of several. */
const descriptions = {
  header: ["a repeated header", "repeated headers"],
  balance: ["a balance, which a sum would count", "balances, which a sum would count"],
  heading: ["a heading or a note", "headings or notes"],
  continuation: ["a note or the continuation of another row", "notes or continuations of other rows"],
  total: ["a row of totals, which a sum would count again", "totals, which a sum would count again"],
  summary: ["a summary of the other rows, and no data", "summaries of the other rows, and no data"],
} as const;

export function findStrays(table: Table): readonly Strays[] {
  const { lines, heads, isWhole } = table;
  const shape = shapeOf(lines);
  if (shape.kinds.size === 0) return [];
  const found: Strays[] = [];
  let rest: readonly Line[] = lines.filter(({ filled }) => filled.length > 0);
  // A value that all rows have tells nothing about one of them.
  const shared = new Set(rest[0]?.cells.filter((cell, at) => rest.every(({ cells }) => cells[at] === cell)));
  /** Each row belongs to the first rule that takes it. */
  const take = ({ kind, certainty, fits, proves }: Rule): void => {
    const { own = [], others = [] } = Object.groupBy(rest, (line) => (fits(line) ? "own" : "others"));
    // If most rows have no number, the numbers are only missing.
    const isMissing = kind === "heading" || kind === "continuation";
    if (own.length === 0 || others.length === 0 || (isMissing && 2 * own.length > lines.length)) return;
    const limitOf = limitTest(others, shape);
    const { remove = [], offer = [] } = Object.groupBy(own, (line) => {
      const limit = proves?.(line) === true ? "remove" : limitOf(line);
      return limit === "remove" && certainty !== "sure" ? "offer" : limit;
    });
    add(remove, kind, certainty);
    add(offer, kind, certainty === "sure" ? "likely" : certainty);
  };
  const add = (own: readonly Line[], kind: Strays["kind"], certainty: Certainty): void => {
    const [first] = own;
    if (first === undefined) return;
    const taken = new Set(own);
    rest = rest.filter((line) => !taken.has(line));
    const labels = labelsOf(own, rest);
    const words = wordsOf(first);
    const label = quoted(labels?.[0] ?? words.find((word) => !shared.has(word)) ?? words[0] ?? first.cells.join());
    const [one, several] = descriptions[kind];
    const verb = certainty === "possible" ? "may be" : own.length === 1 ? "looks like" : "look like";
    const what =
      own.length === 1 ? `the row ${label} ${verb} ${one}` : `${own.length} rows such as ${label} ${verb} ${several}`;
    const hasOption = labels !== undefined || (kind === "total" && own.length === 1 && precedesSureEnd(first));
    found.push({
      kind,
      lines: own,
      what,
      labels,
      certainty: certainty === "sure" && !hasOption ? "likely" : certainty,
    });
  };
  /** True if the table ends with certain strays directly after a row. Then `skipLastRows` reaches that row, which needs no label. */
  const precedesSureEnd = (line: Line): boolean => {
    const sure = new Set(found.flatMap((one) => (one.certainty === "sure" ? one.lines : [])));
    const below = lines.slice(lines.indexOf(line) + 1);
    return table.skipLastRows !== undefined && below.length > 0 && below.every((one) => sure.has(one));
  };
  for (const rule of rulesForWords(rest, heads, shape)) take(rule);
  const sums = rulesForSums(rest, shape, { isWhole, shared });
  const [ofStatistics, ofTotals] = rulesForSummaries(rest, shape, table);
  // A total of all other rows shows that these are data. Any other total shows only without the summaries.
  if (sums[0]?.certainty === "sure") take(sums[0]);
  const count = rest.length;
  for (const rule of ofStatistics) take(rule);
  for (const rule of rest.length === count ? sums : rulesForSums(rest, shape, { isWhole, shared })) take(rule);
  for (const rule of ofTotals) take(rule);
  return found;
}

/** Returns the rules for the ends of a table: those for statistics, and those for rows that may be totals. */
function rulesForSummaries(
  lines: readonly Line[],
  shape: Shape,
  { isWhole, skipLastRows }: Table,
): readonly [readonly Rule[], readonly Rule[]] {
  const last = skipLastRows === undefined ? undefined : findSummaries(lines, shape, { end: "last", isWhole });
  const above = lines.slice(0, lines.length - (last?.size ?? 0));
  const summaries = new Map([...findSummaries(above, shape, { end: "first", isWhole }), ...(last ?? [])]);
  const rulesOf = (isTotal: boolean): readonly Rule[] =>
    (["sure", "likely", "possible"] as const).map((certainty) => ({
      kind: "summary",
      certainty,
      fits: (line) => summaries.get(line)?.certainty === certainty && summaries.get(line)?.isTotal === isTotal,
      proves: (line) => summaries.get(line)?.isProven === true,
    }));
  return [rulesOf(false), rulesOf(true)];
}

function rulesForWords(lines: readonly Line[], heads: readonly Line[], shape: Shape): readonly Rule[] {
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
      proves: () => true,
      fits: ({ cells }) =>
        heads.some(
          (head) =>
            (cells[0] === head.cells[0] && cells.join() === head.cells.join()) || repeatsHeader(cells, head.cells),
        ),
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

function rulesForSums(
  lines: readonly Line[],
  shape: Shape,
  { isWhole, shared }: { readonly isWhole: boolean; readonly shared: ReadonlySet<string> },
): readonly Rule[] {
  const { total, subtotals } = findSumRows(lines, shape, isWhole);
  const [top] = lines;
  const labelColumns = shape.used.filter((at) => shape.kinds.get(at) !== "number").slice(0, 4);
  const isLabeled = ({ cells }: Line): boolean =>
    labelColumns.some((at) => (cells[at]?.length ?? 0) < 50 && hasTotalWord(cells[at]) && !shared.has(cells[at] ?? ""));
  // A payment may equal others together, but it has a date.
  const isDated = ({ cells }: Line): boolean =>
    [...shape.kinds].some(([at, kind]) => kind === "date" && cellKindOf(cells[at]) === kind);
  const isPlaced = total !== undefined && (total === top || total === lines.at(-1) || isLabeled(total));
  const summing = new Set(subtotals.filter((line) => !isDated(line)));
  // Among many rows with a name such as `TotalEnergies`, a few equal their neighbors by chance.
  const labelsSums = 4 * subtotals.filter(isLabeled).length >= lines.filter(isLabeled).length;
  const sums = new Set([total, ...subtotals, ...findDailySums(lines.filter(isLabeled), lines, shape)]);
  // Rounded or withheld values hide some sums, so a label is judged by all its rows.
  const labeled = Map.groupBy(lines.filter(isLabeled), ({ cells }) => cells.find(hasTotalWord));
  const proven = new Set(
    [...labeled.values()].filter((own) => 2 * own.filter((line) => sums.has(line)).length >= own.length).flat(),
  );
  return [
    {
      kind: "total",
      certainty: isPlaced && !isDated(total) ? "sure" : "possible",
      fits: (line) => line === total,
      proves: () => true,
    },
    {
      kind: "total",
      certainty: labelsSums ? "likely" : "possible",
      fits: isLabeled,
      proves: (line) => proven.has(line),
    },
    {
      kind: "total",
      certainty: top && summing.has(top) ? "likely" : "possible",
      fits: (line) => summing.has(line),
      proves: () => true,
    },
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

/** Returns the way to leave rows out. `skipped`: the labels that the call has without them. `likely`: all rows that are likely no data. */
export function strayRemedy(
  { lines: own, labels }: Strays,
  { lines, header, skipLastRows }: Table,
  { skipped, likely }: { readonly skipped: readonly string[]; readonly likely: readonly Line[] },
): string {
  const taken = new Set(own);
  if (!mayOffer(own.length, lines.length)) return "if so, filter such rows out";
  const end = lines.slice(lines.indexOf(own[0] as Line));
  const strays = new Set([...own, ...likely]);
  if (
    labels === undefined &&
    skipLastRows !== undefined &&
    end.every((line) => strays.has(line)) &&
    mayOffer(end.length, lines.length)
  )
    return `if so, pass skipLastRows: ${skipLastRows + end.length}`;
  // A placeholder may become NULL, too.
  const key = header?.filled.find((at) =>
    lines.every((line) => (taken.has(line) ? !line.cells[at] : cellKindOf(line.cells[at]) !== "none")),
  );
  const name = header?.cells[key ?? -1];
  // A condition also holds for the next export.
  if (name !== undefined && (labels === undefined || labels.length > 3))
    return `if so, add .filter(col(${valueCode(name)}).isNotNull())`;
  if (labels === undefined) return "if so, filter such rows out";
  return `if so, pass skipRowsWith: ${valueCode([...skipped, ...labels])}`;
}
