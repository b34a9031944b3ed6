// Files that are regular but for a few odd values, rows or headers.
import type { Prng } from "@tutti/stdx";

type Pick = <T>(choices: readonly T[]) => T;

function pickerOf(prng: Prng): Pick {
  return (choices) => choices[prng.nextUint32() % choices.length] as (typeof choices)[number];
}

const two = (number: number): string => String(number).padStart(2, "0");
const day = (row: number): string => `2024-${two(1 + (row % 12))}-${two(1 + (row % 29))}`;

const columns: readonly ((row: number) => string)[] = [
  (row) => String(row),
  (row) => String((row * 37) % 101),
  (row) => String(row / 4 - 9),
  (row) => `${row},5`,
  (row) => `12345678901234567${row % 10}`,
  (row) => String(row % 2 === 0),
  day,
  (row) => `${day(row)} ${two(row % 24)}:30:00`,
  (row) => `${day(row)}T${two(row % 24)}:30:00.5Z`,
  (row) => `user ${row}`,
  (row) => ["Lee, Ann", 'a 24" screen', "é", "a|b;c"][row % 4] ?? "",
  (row) => (row % 7 < 3 ? "x" : String(row)),
  (row) => (row % 2 === 0 ? "x" : `${1 + (row % 28)}/03/2024`),
  (row) => (row < 50 ? "x" : `May ${1 + (row % 28)}, 2024`),
  (row) => (row < 70 ? "" : String(row)),
  () => "NaN",
];

const oddValues: readonly string[] = [
  ...[
    "",
    " ",
    "007",
    "+1",
    "-0",
    "-0.5",
    "1.5",
    "1.",
    "1e3",
    "1234567890123456",
    "99999999999999999999",
    "NaN",
    "TRUE",
  ],
  ...["2023-02-29", "2024-04-31", "2024-03-01 10:00", "2024-03-01 25:00", "2024-03-01t10:00", "2024-03-01 10:00+02"],
  ...["Total", "SUM:", "NA", "n/a", " 5", "5\t", "x\u00a0", "1,2", "1.800", "a;b", "a\nb", '"', "kg", "11.03.2024"],
];

export interface DirtyFiles {
  readonly texts: readonly string[];
  readonly options: Readonly<Record<string, string | number | boolean>>;
}

export function dirtyCsv(prng: Prng): DirtyFiles {
  const pick = pickerOf(prng);
  const separator = pick([",", ",", ";", "\t", "|"]);
  const lineEnd = pick(["\n", "\n", "\r\n"]);
  const quotesAll = pick([false, false, true]);
  const chosen = Array.from({ length: pick([2, 3, 5]) }, () => ({ of: pick(columns), gap: pick([0, 0, 2, 9]) }));
  const nullValue = pick(["", "", '""', "NA"]);
  const field = (text: string): string =>
    quotesAll || /["\n]/.test(text) || text.includes(separator) ? `"${text.replaceAll('"', '""')}"` : text;
  const names = chosen.map((_, index) => (prng.nextUint32() % 25 === 0 ? pick(["", "c0", "7", "a;b"]) : `c${index}`));
  const textOf = (): string => {
    const rows = Array.from({ length: pick([3, 40, 150, 300]) }, (_, row) =>
      chosen.map(({ of, gap }) => (row % gap === 1 ? nullValue : field(of(row)))),
    );
    for (let count = pick([0, 1, 1, 3]); count > 0; count -= 1) {
      const row = pick([pick(rows), pick(rows), rows.at(-1) ?? []]);
      const value = pick(oddValues);
      const at = prng.nextUint32() % row.length;
      const put = (): unknown => (row[at] = field(value));
      const total = (): unknown => row.fill("").splice(0, 2, "Total", "44850");
      pick([put, put, put, put, put, () => (row[at] = value), () => row.fill(""), () => row.splice(at), total])();
    }
    const text = [names.map(field), ...rows].map((row) => row.join(separator)).join(lineEnd);
    return pick([...Array.from({ length: 12 }, () => ""), `Title${lineEnd}`]) + text + pick([lineEnd, lineEnd, ""]);
  };
  const options = pick<DirtyFiles["options"]>([
    {},
    {},
    {},
    { separator },
    { nullValue: "NA" },
    { decimal: "," },
    pick<DirtyFiles["options"]>([{ unescapedQuotes: true }, { skipLastRows: 1 }, { skipRows: 1 }]),
  ]);
  return { texts: Array.from({ length: pick([1, 1, 3]) }, textOf), options };
}

const jsonColumns: readonly ((row: number) => unknown)[] = [
  ...columns,
  (row) => row,
  (row) => row,
  (row) => row / 4,
  (row) => row % 2 === 0,
  (row) => [row, row + 1].slice(row % 3),
  (row) => ({ k: row, tags: [`t${row}`], at: day(row) }),
  () => null,
  () => ({}),
];

const oddJson: readonly string[] = [
  ...oddValues.map((text) => JSON.stringify(text)),
  ...[
    "1",
    "1.0",
    "1.5",
    "1e2",
    "1e19",
    "01",
    "NaN",
    "true",
    "12345678901234567891",
    "9007199254740993",
    "[]",
    "{}",
    "[1,]",
  ],
  ...["[1.5]", '["x"]', "[[1]]", '{"K":1}', '{"k":"x"}', '{"at":"x"}', '{"k":1,}', String.raw`"11\/03\/2024"`, '"\\x"'],
];

export function dirtyJson(prng: Prng): DirtyFiles {
  const pick = pickerOf(prng);
  const chosen = Array.from({ length: pick([1, 2, 4]) }, () => ({ of: pick(jsonColumns), gap: pick([0, 0, 2, 9]) }));
  const space = pick(["", " "]);
  const lineEnd = pick(["\n", "\r\n"]);
  const omitsNull = pick([false, true]);
  const textOf = (): string => {
    const rows = Array.from({ length: pick([5, 150, 300]) }, (_, row) =>
      chosen.flatMap(({ of, gap }, index) =>
        row % gap === 1 && omitsNull ? [] : `"c${index}":${space}${JSON.stringify(row % gap === 1 ? null : of(row))}`,
      ),
    );
    for (let count = pick([0, 1, 1, 3]); count > 0; count -= 1)
      pick(rows).push(`"${pick(["c0", "c0", "c0", "c1", "c1", "late", "C0"])}":${pick(oddJson)}`);
    const lines = rows.map((row) => `{${[...row, `"pad":"${"p".repeat(220)}"`].join(`,${space}`)}}`);
    if (prng.nextUint32() % 8 === 0) lines.splice(pick([0, 60]), 0, pick(["", "5", "null", "[1]", '{"c0":']));
    return lines.join(lineEnd) + pick([lineEnd, ""]);
  };
  return { texts: Array.from({ length: pick([1, 1, 3]) }, textOf), options: {} };
}
