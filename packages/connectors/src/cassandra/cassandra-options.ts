import type { Secrets } from "@tutti/dataset";
import { showValue, type OptionNames } from "@tutti/stdx";
import { checkStoreOptions, invalidArgument } from "../shared/check-store-options.ts";
import { pemText } from "../shared/pem-text.ts";
import { reconnectMsOf, type ReconnectOptions } from "../shared/with-retries.ts";

/** The number of replicas that must respond. */
export type CassandraConsistency = "one" | "localOne" | "quorum" | "localQuorum" | "all";

/** Options of {@link cassandraTable}. */
export interface CassandraOptions extends ReconnectOptions {
  /** Some nodes, as `host` or `host:port`. Spark: `spark.cassandra.connection.host`. */
  readonly contactPoints: readonly string[];
  /** The data center whose nodes get the requests. */
  readonly localDataCenter: string;
  /** Looked up as written, then in lower case. */
  readonly keyspace: string;
  /** Looked up as written, then in lower case. */
  readonly table: string;
  /** Default: no login. */
  readonly user?: string;
  /** Default: the variable `passwordVariable`. */
  readonly password?: string;
  /** The variable from which workers take the password. Default: `CASSANDRA_PASSWORD`. */
  readonly passwordVariable?: string;
  /** Encrypts the connections. `ca` is the authority of the nodes' certificates, as PEM. */
  readonly tls?: true | { readonly ca: string | Uint8Array };
  /** Default: `localQuorum`. */
  readonly consistency?: CassandraConsistency;
  /** Columns that are strings of JSON in frames. That supports every type, but NaN and infinity are read as NULL. */
  readonly jsonColumns?: readonly string[];
}

/** The way to a cluster. Plain data without secrets. */
export interface Cluster extends Pick<CassandraOptions, "contactPoints" | "localDataCenter"> {
  readonly user: string | undefined;
  readonly passwordVariable: string;
  readonly tls: { readonly ca: string | undefined } | undefined;
  readonly consistency: CassandraConsistency;
  readonly reconnectMs: number;
}

export interface CheckedOptions extends Required<Pick<CassandraOptions, "keyspace" | "table" | "jsonColumns">> {
  readonly name: string;
  readonly cluster: Cluster;
  readonly secrets: Secrets;
}

const caller = "cassandraTable";
const consistencies: readonly CassandraConsistency[] = ["one", "localOne", "quorum", "localQuorum", "all"];

const names: OptionNames<CassandraOptions> = {
  contactPoints: true,
  localDataCenter: true,
  keyspace: true,
  table: true,
  user: true,
  password: true,
  passwordVariable: true,
  tls: true,
  consistency: true,
  jsonColumns: true,
  reconnectMs: true,
};

const foreign = {
  host: { use: "contactPoints" },
  port: { remedy: "put it in contactPoints: host:port" },
  username: { use: "user" },
  credentials: { remedy: "use user and password" },
  sslOptions: { use: "tls" },
  kerberos: { remedy: "Kerberos is not supported; use connectSpark" },
} as const;

export function checkCassandraOptions(options: CassandraOptions): CheckedOptions {
  checkStoreOptions(caller, options, { names, foreign });
  const { contactPoints, localDataCenter, keyspace, table, user, password, tls } = options;
  const { passwordVariable = "CASSANDRA_PASSWORD", consistency = "localQuorum", jsonColumns = [] } = options;
  const reject = (rule: string): Error => invalidArgument(`${caller}: ${rule}`);
  const isName = (value: unknown): boolean => typeof value === "string" && value !== "";
  const isList = (value: unknown): boolean => Array.isArray(value) && value.every(isName);
  for (const [name, value] of Object.entries({
    localDataCenter,
    keyspace,
    table,
    passwordVariable,
    ...(user !== undefined && { user }),
  }))
    if (!isName(value)) throw reject(`${name} must be a non-empty string, got ${showValue(value)}`);
  if (!isList(contactPoints) || contactPoints.length === 0 || contactPoints.some((one) => /[@/,]/.test(one)))
    throw reject("contactPoints must be a non-empty array of host or host:port");
  if (!isList(jsonColumns)) throw reject(`jsonColumns must be an array of column names, got ${showValue(jsonColumns)}`);
  if (password !== undefined && (typeof password !== "string" || user === undefined))
    throw reject("password must be a string, and requires user");
  if (!consistencies.includes(consistency))
    throw reject(`consistency must be one of ${consistencies.join(", ")}, got ${showValue(consistency)}`);
  if (tls !== undefined && tls !== true) checkStoreOptions(`${caller}: tls`, tls, { names: { ca: true } });
  const ca = tls === undefined || tls === true ? undefined : pemText(`${caller}: tls.ca`, tls.ca);
  return {
    name: `${keyspace}.${table} at ${contactPoints.join(",")}`,
    keyspace,
    table,
    jsonColumns,
    secrets: { [passwordVariable]: password ?? process.env[passwordVariable] },
    cluster: {
      contactPoints: [...contactPoints],
      localDataCenter,
      user,
      passwordVariable,
      tls: tls && { ca },
      consistency,
      reconnectMs: reconnectMsOf(caller, options),
    },
  };
}
