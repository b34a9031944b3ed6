// Compares the last value of a column with the sum of the values above it.

type Texts = readonly (string | undefined)[];

/**
 * Returns the sum of the values above the last one, divided by the last one. NaN: fewer than two of them are numbers
 * other than 0.
 */
export function shareOfParts(column: Texts): number {
  const decimal = decimalOf(column);
  const parts = column.slice(0, -1).map((text) => amountOf(text, decimal));
  if (parts.filter((part) => part !== 0).length < 2) return Number.NaN;
  return parts.reduce((a, b) => a + b) / amountOf(column.at(-1), decimal);
}

/**
 * True if the last value is the sum of the others. `isRounded`: it may be off by a thousandth, as in a table that
 * rounds each number.
 */
export function endsWithSum(column: Texts, isRounded: boolean): boolean {
  return Math.abs(shareOfParts(column) - 1) < (isRounded ? 1e-3 : 1e-9);
}

/**
 * True if the last value may summarize the others: if it is not below their maximum, is negative and not above their
 * minimum, or is their sum or their mean within rounding. `ownDecimal`: the decimal separator of the reader.
 */
export function mayEndWithSummary(column: Texts, ownDecimal: string): boolean {
  const decimal = ownDecimal === "," ? ownDecimal : decimalOf(column);
  const texts = column.filter((text = "") => /\d/.test(text));
  const parts = texts.map((text) => amountOf(text, decimal));
  const last = parts.pop() ?? 0;
  if (parts.every((part) => part <= last) || (last < 0 && parts.every((part) => part >= last))) return true;
  // Each number is off by at most half a unit of its last digit.
  const errors = texts.map((text = "") => 10 ** -(text.split(decimal)[1]?.match(/^\d*/)?.[0].length ?? 0) / 2);
  const ownError = errors.pop() ?? 0;
  const sum = parts.reduce((a, b) => a + b);
  const sumError = errors.reduce((a, b) => a + b);
  const isNear = (divisor: number): boolean => Math.abs(sum / divisor - last) <= sumError / divisor + ownError;
  return isNear(1) || isNear(parts.length);
}

function decimalOf(column: Texts): string {
  return column.some((text) => /\d,\d\d?\D*$/.test(text ?? "")) ? "," : ".";
}

/** Returns the number in a string with any symbols. 0: it has none. */
function amountOf(text: string | undefined, decimal: string): number {
  if (decimal === "." && Number.isFinite(Number(text))) return Number(text);
  const number = Number(text?.replaceAll(decimal === "," ? /[^\d,-]/g : /[^\d.-]/g, "").replace(",", ".")) || 0;
  return text?.includes("(") === true ? -number : number;
}
