import type { OpenTableOptions, SparkOpenTable, SparkTable } from "@tutti/dataset";
import { formatAddress } from "@tutti/stdx";
import { notOnSpark } from "../shared/spark-errors.ts";
import { columnsOf } from "./column-types.ts";
import type { CheckedOptions } from "./mysql-options.ts";
import { describeColumns, selectOf } from "./select-sql.ts";
import { settingsSql, withSession } from "./session.ts";

export const jdbcJar: NonNullable<SparkTable["jar"]> = {
  coordinates: "com.mysql:mysql-connector-j:8.4.0",
  missing: /(?:^Spark|ClassNotFoundException): com\.mysql\.cj\.jdbc\.Driver/,
};

/** Plans the same statement as for this process. One task of Spark reads it through JDBC. */
export async function openOnSpark(options: CheckedOptions, { signal }: OpenTableOptions): Promise<SparkOpenTable> {
  const { server, from } = options;
  const { login, tls } = server;
  if (login.socketPath !== "") throw notOnSpark("mysqlTable: socketPath", "name a host that the executors can reach");
  if ((tls?.ca ?? tls?.cert ?? tls?.key) !== undefined)
    throw notOnSpark("mysqlTable: tls with ca, cert or key", "let Java and Node.js trust the server and set tls: true");
  const columns = await withSession({ server, signal }, (session) => columnsOf(session, options));
  return {
    ...describeColumns(columns),
    scan(request) {
      const { items, rows } = selectOf(request, from, columns);
      const texts = items.map((item, index) => {
        // `HEX` returns NULL beyond `max_allowed_packet`. The overflow makes that an error.
        const isBinary = request.columns[index]?.type.kind === "binary";
        return `CONVERT(${isBinary ? `IFNULL(HEX(${item}), ~0 + LENGTH(${item}))` : item} USING utf8mb4) AS c${index}`;
      });
      const jdbc = {
        driver: "com.mysql.cj.jdbc.Driver",
        url: `jdbc:mysql://${formatAddress(login)}/${encodeURIComponent(login.database)}`,
        user: login.user,
        password: login.password,
        sslMode: tls === undefined ? "DISABLED" : "VERIFY_IDENTITY",
        allowPublicKeyRetrieval: String(login.allowPublicKeyRetrieval),
        characterEncoding: "UTF-8",
        dbtable: `(SELECT ${texts.join(", ")} FROM ${rows}) AS part`,
        sessionInitStatement: settingsSql,
        // Only this value makes the driver stream the rows.
        fetchsize: String(-(2 ** 31)),
        // Spark would let the server compare strings by its collation.
        pushDownPredicate: "false",
      };
      return { format: "jdbc", options: jdbc, isText: true };
    },
  };
}
