// Watches the log of a web server while it is written, and reports minutes in which many requests fail. The log has the
// combined format of Apache httpd and nginx.
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { avg, count, countIf, createContext, regexpExtract, t, timeWindow, toTimestamp } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";
import { writeLogs } from "./write-logs.ts";

const folder = await mkdtemp(path.join(tmpdir(), "access-log-"));
const log = path.join(folder, "access.log");
await writeFile(log, "");

const tutti = createContext();
const access = '\\[([^\\]]+)\\] "[A-Z]+ (\\S+) HTTP/[0-9.]+" ([0-9]{3}) .* ([0-9]+)$';
const minutes = stream(tutti)
  .tail(log)
  .filter((c) => c.value.rlike(access)) // logs have other lines, too
  .select(
    (c) => toTimestamp(regexpExtract(c.value, access, 1), "dd/MMM/yyyy:HH:mm:ss Z").as("at"),
    (c) => regexpExtract(c.value, access, 3).as("status"),
    (c) => regexpExtract(c.value, access, 4).cast(t.int).as("tookMs"),
  )
  .withWatermark("at", "5 seconds")
  .groupBy((c) => timeWindow(c.at, "1 minute"))
  .agg((c) => ({ requests: count(), failed: countIf(c.status.ge("500")), tookMs: avg(c.tookMs) }));

console.log("minute   requests   failed   average");
const query = await minutes.writeTo(
  async (rows) => {
    for (const { window, requests, failed, tookMs } of await rows.orderBy("window").collect()) {
      const share = (100 * Number(failed)) / Number(requests);
      const columns = [
        String(requests).padStart(8),
        `${share.toFixed(1)} %`.padStart(8),
        `${tookMs?.toFixed(0)} ms`.padStart(9),
      ];
      console.log(String(window?.start).slice(11, 16), " ", ...columns, share > 10 ? " ALARM" : "");
    }
  },
  { checkpoint: path.join(folder, "checkpoint") },
);

// A service awaits query.finished instead.
await writeLogs(log, { fileCount: 5, lineCount: 10_000 });
await query.processAllAvailable();
await query.stop();

await tutti.close();
await rm(folder, { recursive: true });
