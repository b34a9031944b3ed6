import { DatasetError } from "../../base/dataset-error.ts";

const second = 1_000_000n;

const months: Readonly<Record<string, number>> = { year: 12, month: 1 };
const days: Readonly<Record<string, number>> = { week: 7, day: 1 };
const micros: Readonly<Record<string, bigint>> = {
  hour: 3600n * second,
  minute: 60n * second,
  second,
  millisecond: 1000n,
  microsecond: 1n,
};

/** Reads a span of time such as `10 minutes` or `1 day 2 hours`. */
export function parseDuration(text: string): {
  readonly months: number;
  readonly days: number;
  readonly micros: bigint;
} {
  const parts = [...text.toLowerCase().matchAll(/([+-]?\d+)\s*([a-z]+?)s?(?=\s|$)/g)];
  const total = { months: 0, days: 0, micros: 0n };
  const rest = text
    .toLowerCase()
    .replaceAll(/([+-]?\d+)\s*([a-z]+)(?=\s|$)/g, "")
    .trim();
  for (const [, amount = "", unit = ""] of parts) {
    total.months += Number(amount) * (months[unit] ?? 0);
    total.days += Number(amount) * (days[unit] ?? 0);
    total.micros += BigInt(amount) * (micros[unit] ?? 0n);
  }
  const isKnown = parts.every(([, , unit = ""]) => unit in months || unit in days || unit in micros);
  if (parts.length > 0 && isKnown && rest === "") return total;
  throw new DatasetError(
    "invalid-argument",
    `invalid duration ${JSON.stringify(text.trim())}; expected a duration such as "10 minutes"`,
  );
}
