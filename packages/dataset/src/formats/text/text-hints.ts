import type { TextFormat } from "./text-format.ts";

/** Forms that are read as texts, because they mean different things in different countries, and the options that read them. */
const forms: readonly (readonly [form: RegExp, option: (format: TextFormat) => string | undefined])[] = [
  [
    /^\d{1,2}[./-]\d{1,2}[./-](?:\d{2}|\d{4})$/,
    ({ date }) => (date === undefined ? 'dateFormat, such as "dd/MM/yyyy"' : undefined),
  ],
  [/^-?\d{1,3}(?:\.\d{3})*,\d+$/, ({ decimal }) => (decimal === "." ? 'decimal: ","' : undefined)],
  [/^-?\d{1,3}(?:,\d{3})+(?:\.\d+)?$/, ({ thousands }) => (thousands === "" ? 'thousands: ","' : undefined)],
];

/** Returns an option that would give the texts of a column another type. undefined: they are texts. */
export function hintFor(texts: readonly string[], format: TextFormat): string | undefined {
  if (texts.length === 0) return undefined;
  for (const [form, option] of forms) if (texts.every((text) => form.test(text))) return option(format);
  return undefined;
}
