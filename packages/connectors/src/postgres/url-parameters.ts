import { nearestName } from "@tutti/stdx";
import { invalidArgument } from "../shared/check-store-options.ts";

/** The parameters that `pg` applies. It ignores all others. */
const appliedNames: ReadonlySet<string> = new Set([
  ..."host port user options application_name fallback_application_name client_encoding".split(" "),
  ..."ssl sslmode sslcert sslkey sslrootcert sslnegotiation uselibpqcompat".split(" "),
  ..."statement_timeout lock_timeout idle_in_transaction_session_timeout query_timeout".split(" "),
]);

/** Parameters that only tune libpq, JDBC, Prisma or a hosted pooler. Users paste them with their URLs. */
const tuningNames: ReadonlySet<string> = new Set([
  ..."connect_timeout keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout".split(" "),
  ..."ApplicationName connectTimeout loginTimeout socketTimeout tcpKeepAlive prepareThreshold".split(" "),
  ..."defaultRowFetchSize reWriteBatchedInserts stringtype".split(" "),
  ..."connection_limit pool_timeout socket_timeout statement_cache_size pgbouncer supa".split(" "),
]);

/** Parameters of libpq, JDBC and Prisma that select the server or the table, or protect the connection. */
const remedies: readonly (readonly [name: RegExp, remedy: string])[] = [
  [/^(currentSchema|schema|search_path)$/i, "use schema.name in table, or options=-csearch_path%3Dname in the url"],
  [/^(dbname|database)$/i, "put the database in the path of the url"],
  [/^(hostaddr|service|target_session_attrs|targetServerType)$/i, "put the server's host in the url"],
  [/^(ssl|requiressl|channel_?binding$)/i, "use sslmode=verify-full or the option tls"],
];

/**
 * Rejects the parameters that the driver would ignore, and corrects `ssl=false` of JDBC, which it would take as true.
 */
export function checkUrlParameters(url: URL): void {
  for (const [name, value] of url.searchParams) {
    // Prisma adds this to every URL, and it is PostgreSQL's default.
    if (appliedNames.has(name) || tuningNames.has(name) || (name === "schema" && value === "public")) continue;
    const nearest = nearestName(name, [...appliedNames]);
    const remedy =
      remedies.find(([pattern]) => pattern.test(name))?.[1] ?? (nearest ? `did you mean ${nearest}?` : "remove it");
    throw invalidArgument(`postgresTable: the url parameter ${name} is not supported; ${remedy}`);
  }
  const ssl = url.searchParams.get("ssl");
  if (ssl === "false") url.searchParams.set("ssl", "0");
  else if (ssl !== null && !["true", "1", "0", "no-verify"].includes(ssl))
    throw invalidArgument(`postgresTable: ssl in the url must be true or false, got "${ssl}"; or use sslmode`);
}
