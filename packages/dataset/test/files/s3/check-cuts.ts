import { randomUUID } from "node:crypto";
import { checkCommitCuts, startCuttingProxy } from "@tutti/testkit";
import { createContext } from "../../../src/index.ts";

/** Cuts the connections to the S3 server around the commit of an append. */
export async function checkCuts(address: string): Promise<void> {
  await using proxy = await startCuttingProxy(Number(new URL(address).port));
  await using tutti = createContext();
  process.env["AWS_ENDPOINT_URL_S3"] = `http://127.0.0.1:${proxy.port}`;
  await checkCommitCuts(proxy, {
    early: /^PUT /,
    commit: /"lacksSuccess":true/,
    async create() {
      const output = `s3://tutti/${randomUUID()}`;
      const write = (): Promise<unknown> => tutti.rangeFrame(1).write.mode("append").parquet(output);
      await write();
      return { write, count: () => tutti.read.parquet(output).count() };
    },
  }).finally(() => (process.env["AWS_ENDPOINT_URL_S3"] = address));
}
