import { userInfo } from "node:os";
import { env } from "node:process";
import { isFromIteration, isLoopback, kinds } from "@tutti/stdx";
import { checkArguments } from "../base/call-checks.ts";
import { ContextWarnings } from "../base/warnings/context-warnings.ts";
import { DatasetError } from "../base/dataset-error.ts";
import { optionChecker, type OptionChecker } from "../base/option-checker.ts";
import { shorten } from "../base/shorten.ts";
import { assembleContext } from "../context-handle.ts";
import type { Context, ContextOptions } from "../context.ts";
import type { Shape } from "../frame/columns/column-types.ts";
import type { Row } from "../values/row.ts";
import type { Struct } from "../frame/columns/schema.ts";
import { createFrame } from "../frame/data-frame-handle.ts";
import type { DataFrame } from "../frame/data-frame.ts";
import { checkConventions } from "../frame/session/create-frame-source.ts";
import type { SqlDialect } from "../frame/session/frame-host.ts";
import { timeZoneKey } from "../plan/parse/commands/parse-session.ts";
import { hasAuthorization, openChannel, type SparkHeaders, type SparkTls, type SparkToken } from "./channel.ts";
import { clusterFunction, type ClusterFunctions } from "./cluster-function.ts";
import { parseConnectionString, type SparkAddress } from "./connection-string.ts";
import { clusterLocator } from "./javascript/cluster-files.ts";
import { JarClient } from "./javascript/jar-client.ts";
import { createDriver, type JavaScriptOptions } from "./javascript/javascript-options.ts";
import { readParquetObjects } from "./javascript/parquet-objects.ts";
import { SparkExecutor } from "./javascript/spark-executor.ts";
import { rootOf } from "./run-operation.ts";
import { createSession, type SparkSession } from "./session.ts";
import { sessionExists, setSettings, settingOf, trySettings } from "./settings.ts";
import { createSparkEngine } from "./spark-engine.ts";
import { SparkQueries, type SparkHost } from "./spark-queries.ts";
import { createSparkRunner } from "./spark-runner.ts";
import { zoneInProcess } from "./time-zone.ts";
import { AnalyzePlanRequest_Explain_ExplainMode as ExplainMode } from "@tutti/spark-wire/base";

/** Options of a connection to Spark. */
export interface SparkOptions extends JavaScriptOptions, Pick<ContextOptions, "logger" | "failOnWarnings"> {
  /**
   * A bearer token, or a function that returns one and is called for each request, for tokens that expire. It needs
   * TLS, unless the server is on this machine. Default: the `token` of the address, or the variable
   * `SPARK_CONNECT_AUTHENTICATE_TOKEN`.
   */
  readonly token?: SparkToken;
  /**
   * Further headers, or a function that returns them for each request, such as an expiring `x-aws-proxy-auth`. An
   * `authorization` header needs TLS, like `token`. Other headers do not turn it on.
   */
  readonly headers?: SparkHeaders;
  /** Certificates, if those of Node.js are not enough. Sets `use_ssl=true`. */
  readonly tls?: SparkTls;
  /**
   * Time zone of timestamps, such as `Europe/Berlin`. Default: `spark.sql.session.timeZone` in `settings`, or else the
   * zone of an existing session of `session_id`, or else `UTC`.
   */
  readonly timeZone?: string;
  /** Options of the session, such as `{ "spark.sql.shuffle.partitions": "400" }`. */
  readonly settings?: Readonly<Record<string, string>>;
  /**
   * How long a broken connection or a starting cluster is tried again before a query ends with `connection-lost`.
   * Default: 60 000.
   *
   * - If the credentials are rejected, the client tries once more if `token` or `headers` is a function, and then fails
   *   with `not-authorized`.
   * - If the `token` or `headers` function throws, the client calls it again for `reconnectMs`, or three more times
   *   during `connectSpark`.
   * - If a gateway responds with another status, such as HTTP 413, the client fails at once.
   */
  readonly reconnectMs?: number;
  /**
   * With `spark`, `sql`, `selectExpr` and `filter("…")` work as `sparkSql` does. Default: their text goes to the
   * cluster as it is.
   */
  readonly sqlDialect?: SqlDialect;
  /**
   * With `spark`, columns take the implicit casts of Spark SQL, and `spark` is the default of `sqlDialect`. Default:
   * unlikely casts are rejected.
   */
  readonly conventions?: "spark";
  /** True if `sparkSql` may change tables and files, and send the statements that only Spark has. Default: false. */
  readonly sqlWritesFiles?: boolean;
}

/** Options for reading a source of the cluster. */
export interface SourceReadOptions<S extends Shape> {
  /** Declares the columns. Default: they are looked up when a query first needs them. */
  readonly schema?: Struct<S>;
  /** Options of the source, in its own words. */
  readonly options?: Readonly<Record<string, string | number | boolean>>;
}

/** A context whose frames and RDDs run on a Spark cluster. */
export interface Spark extends Context, ClusterFunctions {
  /** Version of the server, such as `4.0.1`. */
  readonly version: string;
  /** Returns a view of this program, or else a table of the cluster's catalog, such as `prod.sales.daily`. */
  table(name: string): DataFrame;
  table<S extends Shape>(name: string, schema: Struct<S>): DataFrame<S>;
  /** Reads paths of the cluster's storage in a format that the cluster knows, such as `delta` or `orc`. */
  load<S extends Shape = Row>(
    format: string,
    paths: string | readonly string[],
    options?: SourceReadOptions<S>,
  ): DataFrame<S>;
  /**
   * Stops what runs on the cluster and ends the session. Views, cached frames and functions of the session are lost.
   */
  close(): Promise<void>;
}

const checkSparkOptions: OptionChecker<SparkOptions> = optionChecker<SparkOptions>(
  {
    token: true,
    headers: true,
    tls: true,
    timeZone: kinds.text,
    settings: kinds.object,
    reconnectMs: kinds.duration,
    sqlDialect: true,
    conventions: true,
    sqlWritesFiles: kinds.flag,
    logger: kinds.logger,
    failOnWarnings: true,
    setup: true,
    env: true,
    project: true,
    packages: true,
    packagesFrom: true,
    nodePath: true,
    nodeArchive: true,
    heapBytesMax: true,
  },
  { aliases: { config: "settings", conf: "settings" } },
);

const checkTls: OptionChecker<SparkTls> = optionChecker<SparkTls>({ ca: true, cert: true, key: true });

const checkLoadOptions: OptionChecker<Partial<Record<keyof SourceReadOptions<Row>, unknown>>> = optionChecker<
  Partial<Record<keyof SourceReadOptions<Row>, unknown>>
>({ schema: true, options: kinds.object });

/**
 * Connects to a cluster of Apache Spark 4 through Spark Connect. The frames and RDDs are those of `createContext`, so
 * that one program runs on both. Default address: the variable `SPARK_REMOTE`.
 *
 * The address has the form `sc://host:15002/;token=…;user_id=…`. Parameters that Spark does not define are sent as
 * headers. Rejects with `connection-lost` or `not-authorized` if the server does not answer or refuses the token.
 *
 * **Addresses**
 *
 * - `;token=…`, `{ token }`: a bearer token, or a function that returns a fresh one.
 * - `;use_ssl=true`, `{ tls: { ca } }`: tLS, with your own certificate authority.
 * - `;user_id=…`, `;session_id=…`: the user, and the id of a session that several clients share. The default user is
 *   your login, or `tutti` with `session_id`. An existing session keeps its time zone, unless you pass `timeZone` or
 *   the setting `spark.sql.session.timeZone`.
 * - `;x-databricks-cluster-id=…`: parameters that Spark does not define are sent as headers.
 */
export async function connectSpark(
  address: string = env["SPARK_REMOTE"] ?? "",
  options: SparkOptions = {},
): Promise<Spark> {
  checkArguments("connectSpark", arguments, 2);
  if (isFromIteration(arguments)) options = {};
  options ??= {};
  const warnings = new ContextWarnings(options);
  return await warnings.around(() => connect(address, options, warnings));
}

async function connect(address: string, options: SparkOptions, warnings: ContextWarnings): Promise<Spark> {
  const { tls } = checkSparkOptions("connectSpark", options);
  if (typeof tls === "object") checkTls("the option tls of connectSpark", tls);
  checkConventions(options);
  const driver = createDriver(options);
  if (address === "")
    throw new DatasetError(
      "invalid-argument",
      "connectSpark requires an address such as sc://host:15002; pass one, or set SPARK_REMOTE",
    );
  const parsed = parseConnectionString(address);
  const session = openSession(parsed, options);
  try {
    const givenZone = options.timeZone ?? options.settings?.[timeZoneKey];
    const keepsZone = givenZone === undefined && parsed.sessionId !== undefined && (await sessionExists(session));
    const timeZone = (keepsZone ? await settingOf(session, timeZoneKey) : givenZone) ?? "UTC";
    const version = await startSession(session, {
      ...options.settings,
      ...(!keepsZone && { [timeZoneKey]: timeZone }),
    });
    const jar = new JarClient(session, { version, slotCount: await countSlots(session) });
    return createSpark(
      new SparkExecutor({ jar, driver, options, isNear: isLoopback(parsed.host) }),
      version,
      { ...options, timeZone },
      warnings,
    );
  } catch (thrown) {
    await session.close();
    throw thrown;
  }
}

function openSession(
  parsed: SparkAddress,
  { token: given, headers, tls, reconnectMs = 60_000 }: SparkOptions,
): SparkSession {
  const token = given ?? parsed.token ?? env["SPARK_CONNECT_AUTHENTICATE_TOKEN"];
  const hasLogin = token !== undefined || [parsed.headers, headers ?? {}].some(hasAuthorization);
  const isSecure = parsed.isSecure || tls !== undefined || (hasLogin && !isLoopback(parsed.host));
  return createSession({
    channel: openChannel({ ...parsed, isSecure }, { token, headers, tls }),
    // The user is part of a session's key, and clients with different logins may share a session.
    userId: parsed.userId ?? (parsed.sessionId === undefined ? loginName() : "tutti"),
    clientType: parsed.userAgent ?? "tutti",
    sessionId: parsed.sessionId,
    reconnectMs,
  });
}

function loginName(): string {
  try {
    return env["SPARK_USER"] || env["USER"] || userInfo().username;
  } catch {
    // The user of a container may have no name.
    return "tutti";
  }
}

const oldestVersion = 4;

/** Checks the server, and gives the session the meaning that frames have everywhere. */
async function startSession(session: SparkSession, settings: Readonly<Record<string, string>>): Promise<string> {
  const result = await session.analyze({ case: "sparkVersion", value: {} });
  const version = result.case === "sparkVersion" ? result.value.version : "";
  if (Number.parseInt(version, 10) < oldestVersion)
    throw new DatasetError(
      "invalid-argument",
      `Spark ${oldestVersion} or newer is required, but the server runs Spark ${version}`,
    );
  // The shell's environment is only for the variables of its scripts.
  const given = Object.entries(settings).filter(([key]) => !key.startsWith("env:"));
  await setSettings(session, { ...Object.fromEntries(given), "spark.sql.ansi.enabled": "true" });
  await trySettings(session, {
    "spark.sql.execution.arrow.compression.codec": "none",
    // Spark resolves about one step of a frame in each round.
    "spark.sql.analyzer.maxIterations": "1000",
    // Without it, Spark reads only six encodings.
    "spark.sql.legacy.javaCharsets": "true",
  });
  return version;
}

/** Reads the cluster's default parallelism from the plan of a range, which needs neither a job nor the jar. */
async function countSlots(session: SparkSession): Promise<number> {
  const plan = rootOf({ relType: { case: "range", value: { end: 1n, step: 1n } } });
  const result = await session
    .analyze({ case: "explain", value: { plan, explainMode: ExplainMode.SIMPLE } })
    .catch(() => undefined);
  return Number(/splits=(\d+)/.exec(result?.case === "explain" ? result.value.explainString : "")?.[1] ?? 2);
}

function createSpark(
  executor: SparkExecutor,
  version: string,
  { sqlDialect, conventions, logger, sqlWritesFiles, settings, timeZone = "UTC" }: SparkOptions,
  warnings: ContextWarnings,
): Spark {
  const { jar } = executor;
  const { session } = jar;
  const sparkHost: SparkHost = { session, executor, accumulators: new Map() };
  const queries = new SparkQueries(sparkHost);
  const engine = createSparkEngine(sparkHost, queries);
  const { members, frames, afterCommands } = assembleContext(executor, {
    logger,
    warnings,
    checkOpen: session.checkOpen,
    accumulators: sparkHost.accumulators,
    locator: clusterLocator(jar.fileRequest),
    openEngine: async () => engine,
    isOnSpark: true,
    timeZone: zoneInProcess(timeZone),
    sqlDialect,
    conventions,
    sqlAccess: {
      readsFiles: true,
      writesFiles: sqlWritesFiles === true,
      settings: new Map(Object.entries({ ...settings, [timeZoneKey]: timeZone })),
      openRunner: async (own) => createSparkRunner(jar, own, version),
    },
    startStream: async (own, ...call) =>
      (await import("./streams/start-stream.ts")).startStream({ ...sparkHost, queries, frames: own }, ...call),
  });
  const { source, session: host } = frames;
  const external = <F>(node: object, schema: Struct<unknown> | undefined): F => {
    const columns = schema === undefined ? {} : { schema: schema.schema };
    return createFrame<F>(host, host.node({ kind: "scan", format: "external", ...node, ...columns } as never));
  };
  let closing: Promise<void> | undefined;
  // The server drops what the session has: cached frames, functions and running queries.
  const close = afterCommands(() => (closing ??= session.close(() => executor.close())));
  return {
    ...members,
    parquetRows: (path, options) => readParquetObjects(source, path, options),
    version,
    table: <F>(name: string, schema?: Struct<unknown>): F => {
      if (typeof name !== "string" || name === "")
        throw new DatasetError("invalid-argument", `table: the name must be a non-empty string, got ${shorten(name)}`);
      if (host.host.sql.views.has(name.toLowerCase())) return source.table(name) as F;
      return external<F>({ paths: [name], options: {} }, schema);
    },
    load: <F>(format: string, paths: string | readonly string[], given?: SourceReadOptions<Row>): F => {
      const { schema, options = {} } = checkLoadOptions("load", given);
      return external<F>({ provider: format, paths: typeof paths === "string" ? [paths] : paths, options }, schema);
    },
    function: clusterFunction,
    close,
    [Symbol.asyncDispose]: close,
  };
}
