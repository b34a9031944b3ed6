// Proposes the options that find the rows of a file: its encoding, its sheet, and the place of its table.
import type { FoundFile } from "../files/find-files.ts";
import { openReader } from "../files/read-file.ts";
import { optionsCode, valueCode, type AdvisedOptions } from "../formats/advice/advised-options.ts";
import { proposeCsv } from "../formats/advice/propose-csv.ts";
import { proposeFileEncoding } from "../formats/advice/propose-encoding.ts";
import { proposeSheet } from "../formats/advice/propose-sheet.ts";
import { contentOf } from "../formats/compression/decompressed.ts";
import { readHead } from "../formats/compression/file-head.ts";
import { formOfSample, hintsOf, isForm } from "../formats/csv/csv-sample.ts";
import { loadSheet, type SheetRows } from "../formats/excel/sheet-rows.ts";
import { readJsonStart } from "../formats/json/json-values.ts";
import { findRowsAt, parseRowsPath } from "../formats/json/rows-path.ts";
import type { TableLayout } from "../formats/text/odd-rows.ts";
import { detectEncoding } from "../formats/text/text-encoding.ts";
import { readSample, tailOf, type TextSample } from "../formats/text/text-sample.ts";
import type { ScanNode } from "../plan/plan-node.ts";
import { chooseSheet } from "./choose-sheet.ts";
import { findRaggedRows, type RaggedRows } from "./ragged-rows.ts";

/** The call as far as it is known. Each step adds to it. */
export interface Draft {
  readonly options: Record<string, AdvisedOptions[string]>;
  readonly comments: string[];
  /** True if semicolons separate the values, as in countries with decimal commas. */
  prefersComma: boolean;
  /** The names of the columns, if the reader cannot find them itself. */
  names?: readonly string[];
}

const sampleBytes = 8 * 1024 * 1024;

/** The steps of this file read no option that is a list. */
function scanOptions({ options }: Draft): ScanNode["options"] {
  return options as ScanNode["options"];
}

async function sampleText(file: FoundFile, draft: Draft): Promise<TextSample> {
  const { encoding = "utf-8", markBytes = 0 } = detectEncoding((await readHead(file.path, 1024)).bytes) ?? {};
  const isOpen = draft.options["encoding"] === undefined && encoding === "utf-8" && markBytes === 0;
  const proposal = isOpen ? await proposeFileEncoding(contentOf(file.path)) : undefined;
  Object.assign(draft.options, proposal?.options);
  if (proposal?.isOpen === true)
    draft.comments.push(`The file is not valid UTF-8: ${proposal.what}; ${proposal.advice}.`);
  const named = draft.options["encoding"] as string | undefined;
  return await readSample(
    { ...file, remote: undefined },
    { bytesMax: sampleBytes, encoding: named ?? (encoding === "utf-8" ? encoding : undefined), signal: undefined },
  );
}

const leftOut = "; the call leaves that out";

/** Withdraws a proposed `skipLastRows` unless all other files need the same, because it would take their data. */
export async function checkLastRows(
  others: readonly FoundFile[],
  { options, comments }: Draft,
  { given, addOptions }: { readonly given: AdvisedOptions; readonly addOptions: typeof addCsvOptions },
): Promise<void> {
  for (const file of others) {
    const own: Draft = { options: { ...given }, comments: [], prefersComma: false };
    await addOptions(file, own);
    if (own.options["skipLastRows"] === options["skipLastRows"]) continue;
    delete options["skipLastRows"];
    if (given["skipLastRows"] !== undefined) options["skipLastRows"] = given["skipLastRows"];
    for (const [at, comment] of comments.entries()) comments[at] = comment.replace(leftOut, "");
    comments.push(
      "The files end in different ways, so the call keeps their last rows. To skip them, read the files separately.",
    );
    return;
  }
}

function addLayout(draft: Draft, layout: TableLayout | undefined): void {
  Object.assign(draft.options, layout?.options);
  if (Number(layout?.options["headerRows"]) > 1)
    draft.comments.push("Check the joined names: a name in an upper row also applies to the empty cells to its right.");
  for (const { kind, what } of layout?.findings ?? []) {
    const result = ["notes", "totals", "labeledTotals"].includes(kind) ? leftOut : "";
    if (kind !== "emptyRows") draft.comments.push(`${what.charAt(0).toUpperCase()}${what.slice(1)}${result}.`);
  }
}

export async function addCsvOptions(file: FoundFile, draft: Draft): Promise<void> {
  const sample = await sampleText(file, draft);
  const tail = sample.reachesEnd ? undefined : await tailOf({ ...file, remote: undefined }, sample.encoding);
  if (!sample.reachesEnd && tail === undefined)
    draft.comments.push("The end of the file was not searched for totals and notes.");
  addLayout(draft, await proposeCsv({ ...sample, tail }, { options: scanOptions(draft) }));
  const options = scanOptions(draft);
  const hints = hintsOf({ options }, sample.text);
  const { form } = await formOfSample(sample, hints, options);
  if (!isForm(form)) return hints.hasHeader ? addRaggedRows(draft, findRaggedRows(sample, hints)) : undefined;
  draft.prefersComma = form.separator === ";";
  if (form.rival === undefined) return;
  draft.options["separator"] = form.separator;
  draft.comments.push(`The lines also split evenly with ${optionsCode({ separator: form.rival })}.`);
}

function addRaggedRows(draft: Draft, ragged: RaggedRows | undefined): void {
  if (ragged === undefined) return;
  const { separator, skipRows, names, namedCount } = ragged;
  Object.assign(draft.options, { separator, skipRows, header: false, mode: "permissive" });
  draft.names = names;
  draft.prefersComma = separator === ";";
  const what = `The header has ${namedCount} names, but the rows have up to ${names.length} values`;
  draft.comments.push(`${what}. Check that the further values belong at their ends.`);
}

export async function addJsonOptions(file: FoundFile, draft: Draft): Promise<void> {
  const sample = await sampleText(file, draft);
  const { form, values } = readJsonStart(sample);
  if (draft.options["rowsAt"] !== undefined || (values.length > 1 && form !== "array")) return;
  const [first, ...others] = findRowsAt(sample.text);
  if (first === undefined) return;
  const whole: unknown = form === "array" ? values : values[0];
  const rows = parseRowsPath(first)?.reduce<unknown>(
    (value, key) => (value as Record<string, unknown> | undefined)?.[key],
    whole,
  );
  const sizeOf = (value: unknown): number =>
    JSON.stringify(value ?? 0, (_, one: unknown) => (typeof one === "bigint" ? 0 : one)).length;
  // A record that has a short list among its fields is no envelope.
  const isEnvelope = !sample.reachesEnd || (form === "array" && values.length > 1) || 3 * sizeOf(rows) > sizeOf(whole);
  if (isEnvelope) draft.options["rowsAt"] = first;
  const more = (isEnvelope ? others : [first, ...others]).slice(0, 5).map(valueCode).join(", ");
  if (isEnvelope) draft.comments.push("The values outside the array of rowsAt are not read.");
  if (more !== "") draft.comments.push(`The option rowsAt can also read the rows of ${more}.`);
}

export async function addSheetOptions(file: FoundFile, draft: Draft): Promise<void> {
  const load = async (sheet?: string): Promise<SheetRows> => {
    const reader = await openReader(file.path);
    const options = { ...scanOptions(draft), ...(sheet !== undefined && { sheet }) };
    try {
      return await loadSheet({ name: file.path, bytes: file.bytes, reader, signal: undefined }, options, () => {});
    } finally {
      await reader.close();
    }
  };
  let loaded = await load();
  const names = loaded.visibleSheets;
  if (draft.options["sheet"] === undefined && names[0] !== undefined && names.length > 1) {
    const chosen = await chooseSheet({ name: names[0], loaded }, load);
    loaded = chosen.loaded;
    draft.options["sheet"] = chosen.name;
    draft.comments.push(`The workbook has the sheets ${names.map(valueCode).join(", ")}.`);
  }
  addLayout(draft, proposeSheet(loaded, scanOptions(draft)));
  const isMoved = draft.options["headerRows"] !== undefined || draft.options["header"] === false;
  if (!isMoved && !loaded.isCertain && draft.options["skipRows"] === undefined)
    draft.comments.push(`Check that row ${loaded.firstLine} is the header.`);
  if (!isMoved && (loaded.firstLine > 1 || !loaded.isCertain)) draft.options["skipRows"] ??= loaded.firstLine - 1;
}
