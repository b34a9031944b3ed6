import type { Decimal, Secrets, Timestamp } from "@tutti/dataset";
import { showValue, type OptionNames } from "@tutti/stdx";
import { checkColumnNames, checkCounts, checkStoreOptions, invalidArgument } from "../shared/check-store-options.ts";
import { pemText } from "../shared/pem-text.ts";
import { reconnectMsOf, type ReconnectOptions } from "../shared/with-retries.ts";
import { checkUrlParameters } from "./url-parameters.ts";

/** The server, and a table or a query on it. */
export interface PostgresOptions extends ReconnectOptions {
  /** Such as `postgres://app@db:5432/shop?sslmode=verify-full`. Default: the variables `PGHOST`, `PGDATABASE`, `PGUSER` … */
  readonly url?: string;
  /** Default: the password of the URL, the variable `passwordVariable`, or `~/.pgpass`. It is sent to Spark, but never to Tutti's workers. */
  readonly password?: string;
  /** The environment variable from which workers take the password. Default: `PGPASSWORD`. */
  readonly passwordVariable?: string;
  /** Connects with TLS, and verifies the server. Default: as the URL says. */
  readonly tls?: true | PostgresTls;
  /** A table or a view, such as `sales` or `shop.sales`. Put a name with a dot in double quotes. Spark: `dbtable`. */
  readonly table?: string;
  /** A query to read instead of a table. `$1`, `$2` … are the `parameters`. */
  readonly query?: string;
  /** Values of `$1`, `$2` … in `query`. */
  readonly parameters?: readonly PostgresParameter[];
  /** An integer column whose ranges are the splits. Default: a table is split by its pages, and a view or a query has one split. */
  readonly partitionColumn?: string;
  /** The number of splits. Default: one for each task that can run, if the table is large. Spark: `numPartitions`. */
  readonly splitCount?: number;
  /** The columns of a primary key or a unique constraint. A written row then replaces the row with the same key. */
  readonly upsertKey?: readonly string[];
  /** The size of the pool that a thread has for this server and login. Default: 10. `pg`: `max`. */
  readonly connectionsMax?: number;
  /** The schema for the staging tables of workers and of Spark, and for `tutti_stream_batches`. Default: that of the table. */
  readonly stagingSchema?: string;
}

/** Certificates and keys, as PEM. */
export interface PostgresTls {
  /** The authority of the server's certificate. Default: those of Node.js. */
  readonly ca?: string | Uint8Array;
  /** The client's certificate, as PEM. */
  readonly cert?: string | Uint8Array;
  /** It is never sent to workers, which take it from the variable `TUTTI_POSTGRES_TLS_KEY`. */
  readonly key?: string | Uint8Array;
}

/** A value for `$1`, `$2` … A `Date` counts in UTC. */
export type PostgresParameter =
  | null
  | boolean
  | number
  | bigint
  | string
  | Uint8Array
  | Date
  | Timestamp
  | Decimal
  | Float32Array
  | Float64Array
  | readonly PostgresParameter[];

/** The way to a server. Plain data without secrets. */
export interface Server {
  readonly url: string;
  /** For messages. */
  readonly name: string;
  readonly passwordVariable: string;
  readonly tls: { readonly ca: string | undefined; readonly cert: string | undefined } | undefined;
  readonly reconnectMs: number;
  readonly connectionsMax: number;
}

export const tlsKeyVariable = "TUTTI_POSTGRES_TLS_KEY";

export interface CheckedOptions extends Omit<PostgresOptions, "url" | "password" | "tls"> {
  readonly name: string;
  readonly server: Server;
  readonly secrets: Secrets;
}

const caller = "postgresTable";

const names: OptionNames<PostgresOptions> = {
  url: true,
  password: true,
  passwordVariable: true,
  tls: true,
  table: true,
  query: true,
  parameters: true,
  partitionColumn: true,
  splitCount: true,
  upsertKey: true,
  connectionsMax: true,
  stagingSchema: true,
  reconnectMs: true,
};

const inUrl = { remedy: "put it in url: postgres://user@host:port/database" };
const foreign = {
  ...Object.fromEntries(["host", "port", "user", "database"].map((name) => [name, inUrl])),
  connectionString: { use: "url" },
  dbtable: { use: "table" },
  numPartitions: { use: "splitCount" },
  max: { use: "connectionsMax" },
  ssl: { use: "tls" },
  key: { use: "upsertKey" },
  schema: { remedy: "put it in table: schema.table" },
  mode: { remedy: "call write.mode(…)" },
} as const;

export function checkPostgresOptions(options: PostgresOptions): CheckedOptions {
  checkStoreOptions(caller, options, { names, foreign });
  const { url: given = "postgres://", password, tls, ...rest } = options;
  const {
    table,
    query,
    parameters,
    splitCount,
    connectionsMax = 10,
    upsertKey,
    passwordVariable = "PGPASSWORD",
  } = rest;
  const reject = (rule: string): Error => invalidArgument(`${caller}: ${rule}`);
  for (const name of ["table", "query", "partitionColumn", "stagingSchema", "passwordVariable"] as const) {
    const value = options[name];
    if (value !== undefined && (typeof value !== "string" || value === "" || value.includes("\0")))
      throw reject(`${name} must be a non-empty string, got ${showValue(value)}`);
  }
  if (password !== undefined && typeof password !== "string")
    throw reject(`password must be a string, got a ${typeof password}`);
  if ((table === undefined) === (query === undefined)) throw reject("exactly one of table and query must be set");
  if (parameters !== undefined && (query === undefined || !Array.isArray(parameters)))
    throw reject("parameters must be an array, and requires query");
  checkCounts(caller, { splitCount, connectionsMax });
  checkColumnNames(`${caller}: upsertKey`, upsertKey);
  const { url, passwordOfUrl } = parseUrl(given);
  const { key, ...certificates } = checkTls(tls, url);
  const address = `postgres://${url.host}${url.pathname.replace(/^\/$/, "")}`;
  return {
    ...rest,
    name: `${table ?? "a query"} at ${address}`,
    secrets: { [passwordVariable]: password ?? passwordOfUrl ?? process.env[passwordVariable], [tlsKeyVariable]: key },
    server: {
      url: url.href,
      name: address === "postgres://" ? "PostgreSQL" : address,
      passwordVariable,
      tls: tls === undefined ? undefined : certificates,
      connectionsMax,
      reconnectMs: reconnectMsOf(caller, options),
    },
  };
}

/** Separates a URL from its password. Errors do not show the URL. */
function parseUrl(given: unknown): { readonly url: URL; readonly passwordOfUrl: string | undefined } {
  const url = URL.parse(String(given).replace(/^jdbc:/, ""));
  // A password with `/`, `?` or `#` moves the `@` out of the authority.
  if (url === null || !/^postgres(ql)?:$/.test(url.protocol) || url.pathname.includes("@") || url.hash !== "") {
    const rule = "url must look like postgres://user:password@host:5432/database";
    throw invalidArgument(`${caller}: ${rule}; escape special characters of the password, or use the option password`);
  }
  const escaped = url.password.replaceAll(/%(?![0-9a-f]{2})/gi, "%25");
  const passwordOfUrl = url.searchParams.get("password") ?? (decodeURIComponent(escaped) || undefined);
  url.password = "";
  url.searchParams.delete("password");
  checkUrlParameters(url);
  return { url, passwordOfUrl };
}

function checkTls(tls: PostgresOptions["tls"], url: URL): Record<keyof PostgresTls, string | undefined> {
  const given = tls === undefined || tls === true ? {} : tls;
  checkStoreOptions(`${caller}: tls`, given, { names: { ca: true, cert: true, key: true } });
  const inUrlToo = [...url.searchParams.keys()].find((name) => name.startsWith("ssl"));
  if (tls !== undefined && inUrlToo !== undefined)
    throw invalidArgument(
      `${caller}: the option tls cannot be combined with ${inUrlToo} in the url; remove one of them`,
    );
  const text = (name: keyof PostgresTls): string | undefined => pemText(`${caller}: tls.${name}`, given[name]);
  return { ca: text("ca"), cert: text("cert"), key: text("key") };
}
