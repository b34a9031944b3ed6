// Aggregates a table of PostgreSQL or MySQL under a memory budget, and prints the peak memory of this process. Arguments: the URL and the table.
import { createContext, type AnyTableSource } from "@tutti/dataset";
import { mysqlTable } from "../src/mysql/index.ts";
import { postgresTable } from "../src/postgres/index.ts";
import { aggregate } from "./aggregate.ts";

const [url = "", table = ""] = process.argv.slice(2);
const budgetMiB = 256;
const tutti = createContext({ engineMemoryBytesMax: budgetMiB * 2 ** 20 });
const peakMiB = (): number => Math.round(process.resourceUsage().maxRSS / 1024);
await tutti.rangeFrame(1).count();
const idleMiB = peakMiB();
const source: AnyTableSource = url.startsWith("mysql")
  ? mysqlTable({ url, table })
  : postgresTable({ url, table, partitionColumn: "id" });
const groups = await aggregate(tutti.read.from(source));
const rowCount = groups.reduce((sum, { count }) => sum + Number(count), 0);
console.log(
  `${rowCount} rows with a budget of ${budgetMiB} MiB: a peak of ${peakMiB()} MiB, ${idleMiB} before the query`,
);
await tutti.close();
