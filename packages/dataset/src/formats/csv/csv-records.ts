/** The syntax of a CSV file. */
export interface CsvSyntax {
  readonly separator: string;
  /** Empty: no value is quoted. */
  readonly quote: string;
  /** Stands before a quote in a quoted value. Usually the quote itself. */
  readonly escape: string;
  /** Lines that begin with it are skipped. Empty: no lines. */
  readonly comment: string;
}

export interface CsvRecord {
  /** Number of the line in which the record begins. The first line of the text is 1. */
  readonly line: number;
  /** Number of lines before the record as the engine counts them: without comments, and without line ends in quotes. */
  readonly linesBefore: number;
  /** undefined: nothing between two separators. A quoted empty text is a text. */
  readonly values: readonly (string | undefined)[];
  /** The characters that end the record. Empty: the end of the file. */
  readonly lineEnd: string;
}

export interface CsvText {
  readonly text: string;
  /** False if the text is the beginning of a file. Its last record may then be incomplete, and is left out. */
  readonly isWhole: boolean;
}

/** Cuts a text into records, as RFC 4180 says. Skips blank lines. */
export function parseCsv({ text, isWhole }: CsvText, syntax: CsvSyntax): CsvRecord[] {
  const records: CsvRecord[] = [];
  let line = 1;
  let linesBefore = 0;
  for (let at = 0; at < text.length;) {
    const start = line;
    if (syntax.comment !== "" && text.startsWith(syntax.comment, at)) {
      at = afterLine(text, at);
      line += 1;
      continue;
    }
    const values: (string | undefined)[] = [];
    for (let isLast = false; !isLast;) {
      const value = valueAt(text, at, syntax);
      values.push(value.text);
      line += value.lineEnds;
      at = value.end;
      isLast = !text.startsWith(syntax.separator, at);
      if (!isLast) at += syntax.separator.length;
    }
    if (at >= text.length && !isWhole) break;
    const end = at;
    at = afterLine(text, at);
    line += 1;
    if (values.length > 1 || values[0] !== undefined) {
      records.push({ line: start, linesBefore, values, lineEnd: text.slice(end, at) });
    }
    linesBefore += 1;
  }
  return records;
}

interface FoundValue {
  readonly text: string | undefined;
  readonly end: number;
  /** Number of line ends in a quoted value. */
  readonly lineEnds: number;
}

function valueAt(text: string, start: number, syntax: CsvSyntax): FoundValue {
  const { quote, separator } = syntax;
  if (quote !== "" && text.startsWith(quote, start)) return quotedAt(text, start + quote.length, syntax);
  const first = separator.charCodeAt(0);
  let end = start;
  for (; end < text.length; end += 1) {
    const code = text.charCodeAt(end);
    if (code === 10 || code === 13) break;
    if (code === first && (separator.length === 1 || text.startsWith(separator, end))) break;
  }
  return { text: end === start ? undefined : text.slice(start, end), end, lineEnds: 0 };
}

function quotedAt(text: string, start: number, { quote, escape, separator }: CsvSyntax): FoundValue {
  let value = "";
  for (let at = start; ;) {
    const close = text.indexOf(quote, at);
    if (close < 0) return { text: value + text.slice(at), end: text.length, lineEnds: lineEndsIn(text.slice(start)) };
    const escaped = escape === "" || escape === quote ? -1 : text.indexOf(escape, at);
    if (escaped >= 0 && escaped < close) {
      value += text.slice(at, escaped) + text.charAt(escaped + 1);
      at = escaped + 2;
      continue;
    }
    value += text.slice(at, close);
    at = close + quote.length;
    if (escape !== quote || !text.startsWith(quote, at)) {
      const lineEnds = lineEndsIn(text.slice(start, close));
      // Text after the closing quote is an error, which the engine reports. Here it ends with the value.
      while (at < text.length && !/[\r\n]/.test(text.charAt(at)) && !text.startsWith(separator, at)) at += 1;
      return { text: value, end: at, lineEnds };
    }
    value += quote;
    at += quote.length;
  }
}

function afterLine(text: string, start: number): number {
  for (let at = start; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code === 10) return at + 1;
    if (code === 13) return text.charCodeAt(at + 1) === 10 ? at + 2 : at + 1;
  }
  return text.length;
}

function lineEndsIn(text: string): number {
  return text.match(/\r\n|\r|\n/g)?.length ?? 0;
}
