import type { Schema } from "../../plan/types/data-type.ts";
import { followsSpark, type ScanNode } from "../../plan/nodes/plan-node.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";
import { mayHaveOldNan } from "../../formats/text/odd-rows.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { nodesOf } from "../../plan/nodes/walk-plan.ts";
import type { JarClient } from "../javascript/jar-client.ts";
import { analyzeSchema, analyzeType } from "../run-relation.ts";
import { castColumn, checkScan, sourceRelation } from "../scan-relation.ts";
import { checkPaths, type GlobBase } from "./check-paths.ts";
import { checkRows } from "./check-rows.ts";
import { csvFormOf, type CsvForm } from "./csv-form.ts";
import { csvReading } from "./csv-reading.ts";
import { withSpellingCheck, withStringPartitions, withStringValues } from "./guessed-types.ts";
import { jsonReading, multiLineOptions } from "./json-reading.ts";
import type { Reading } from "./reading.ts";
import { sampleLines, type LineSample, type ScanLookup } from "./sample-lines.ts";
import type { TableSample } from "./sample-table.ts";
import { isCatalogTable, storedReading } from "./stored-reading.ts";
import { textReading } from "./text-reading.ts";

interface Found {
  readonly schema: Schema;
  readonly reading: Reading;
  /** Samples the files again. Set if the reading rests on a guess that would silently misread other files. */
  readonly renew?: (signal: AbortSignal) => Promise<Reading>;
}

/** Looks at the files of each scan once, so that later actions cost no further listing. */
export class ScanReadings {
  readonly #jar: JarClient;
  readonly #found: WeakMap<ScanNode, Found> = new WeakMap();

  constructor(jar: JarClient) {
    this.#jar = jar;
  }

  async schemaOf(scan: ScanNode, signal: AbortSignal): Promise<Schema> {
    if (isCatalogTable(scan)) return await analyzeSchema(this.#jar.session, sourceRelation(scan), signal);
    return (await this.#find(scan, signal)).schema;
  }

  /** Returns the readings of the scans of a plan, except for those of connectors. */
  async of(plan: ResolvedPlan, signal: AbortSignal): Promise<ReadonlyMap<ScanNode, Reading>> {
    const scans = new Set(
      nodesOf(plan).flatMap((node) => (node.kind === "scan" && !node.scan.source ? node.scan : [])),
    );
    const readings = new Map<ScanNode, Reading>();
    for (const scan of scans) readings.set(scan, await this.#readingOf(scan, signal));
    return readings;
  }

  async #readingOf(scan: ScanNode, signal: AbortSignal): Promise<Reading> {
    // A table may have been altered, and its columns cost no listing.
    if (isCatalogTable(scan)) return await storedReading(scan, { session: this.#jar.session, options: {}, signal });
    const found = this.#found.get(scan);
    if (found === undefined) return (await this.#find(scan, signal)).reading;
    return (await found.renew?.(signal)) ?? found.reading;
  }

  async #find(scan: ScanNode, signal: AbortSignal): Promise<Found> {
    checkScan(scan);
    const facts = scan.format === "external" ? undefined : await checkPaths(scan, this.#jar, signal);
    const lookup = { session: this.#jar.session, options: {}, branches: facts?.sample?.branches, signal };
    const options = await baseOptions(scan, facts?.base, lookup);
    const found = await findReading(scan, { ...lookup, options }, facts?.sample);
    this.#found.set(scan, found);
    return found;
  }
}

async function findReading(scan: ScanNode, lookup: ScanLookup, table: TableSample | undefined): Promise<Found> {
  const isGuessed = scan.schema === undefined && !followsSpark(scan);
  const sparkSchemaWith = async (options: ScanLookup["options"]): Promise<Schema> =>
    scan.schema ?? (await analyzeSchema(lookup.session, sourceRelation(scan, { options }), lookup.signal));
  const withStrings = (schema: Schema): Schema => (isGuessed ? withStringPartitions(scan, schema, table) : schema);
  if (scan.format === "csv") {
    const sample = await sampleLines(scan, lookup);
    const form = csvFormWith(scan, sample, lookup);
    if (!followsSpark(scan)) await checkRows(scan, sample);
    const own = await sparkSchemaWith(form.options);
    const schema = isGuessed ? withStringValues(scan, withStrings(own), form) : own;
    const keepsNan = sample.files?.some(({ name }) => mayHaveOldNan(name)) === true;
    const readingOf = (form: CsvForm): Reading => {
      const reading = csvReading(scan, schema, { form, keepsNan });
      return followsSpark(scan) ? reading : withSpellingCheck(reading, { scan, schema, form, keepsNan });
    };
    const renew = async (signal: AbortSignal): Promise<Reading> =>
      readingOf(await findCsvForm(scan, { ...lookup, branches: undefined, signal }));
    const hasGuessedEscape = settingsOf(scan).escape === undefined && form.options["escape"] === "\\";
    const hasGuessedSeparator = settingsOf(scan).separator === undefined && (form.options["sep"] ?? ",") !== ",";
    return { schema, reading: readingOf(form), ...((hasGuessedEscape || hasGuessedSeparator) && { renew }) };
  }
  if (scan.format === "json") {
    const isMultiLine = settingsOf(scan).multiLine === true;
    const options = { ...lookup.options, ...(isMultiLine && multiLineOptions(scan, await sampleLines(scan, lookup))) };
    const schema = withStrings(await sparkSchemaWith(options));
    return { schema, reading: { ...jsonReading(scan, schema), options } };
  }
  const own = await sparkSchemaWith(lookup.options);
  const schema = withStrings(own);
  if (scan.format === "text") return { schema, reading: textReading(scan) };
  if (scan.options["declaresColumns"] === true && scan.provider !== "parquet")
    return { schema, reading: { schema, valueOf: castColumn } };
  const isAsStored = scan.schema === undefined && schema.every((field, index) => field === own[index]);
  return { schema, reading: isAsStored ? { valueOf: castColumn } : await storedReading({ ...scan, schema }, lookup) };
}

async function findCsvForm(scan: ScanNode, lookup: ScanLookup): Promise<CsvForm> {
  return csvFormWith(scan, await sampleLines(scan, lookup), lookup);
}

function csvFormWith(scan: ScanNode, sample: LineSample, lookup: ScanLookup): CsvForm {
  const form = csvFormOf(scan, sample);
  return { ...form, options: { ...lookup.options, ...form.options } };
}

/** Returns the option that makes columns of the partitions of a glob, unless the files have their own values. */
async function baseOptions(
  scan: ScanNode,
  base: GlobBase | undefined,
  lookup: ScanLookup,
): Promise<ScanLookup["options"]> {
  if (base === undefined) return {};
  const stored = (await storedNames(scan, lookup)).map((name) => name.trim().toLowerCase());
  return base.columns.some((name) => stored.includes(name.toLowerCase())) ? {} : { basePath: base.basePath };
}

/** For JSON, these are the keys of the sampled lines at any depth. */
async function storedNames(scan: ScanNode, lookup: ScanLookup): Promise<readonly string[]> {
  if (scan.format === "parquet") {
    const type = await analyzeType(lookup.session, sourceRelation(scan), lookup.signal);
    return type?.kind.case === "struct" ? type.kind.value.fields.map(({ name }) => name) : [];
  }
  if (scan.format === "csv") return (await findCsvForm(scan, lookup)).header?.flatMap((name) => name ?? []) ?? [];
  if (scan.format !== "json") return [];
  const { texts } = await sampleLines(scan, lookup);
  return Array.from(texts.join("").matchAll(/"([^"\\\n]*)"\s*:/g), ([, name = ""]) => name);
}
