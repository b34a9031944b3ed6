// Ends queries early and collects garbage meanwhile, which must neither freeze the process nor keep closures. Needs --expose-gc.
import { setImmediate } from "node:timers/promises";
import { createContext, struct, t, udf } from "../../../src/index.ts";

const tutti = createContext();
const closures: WeakRef<object>[] = [];

async function request(index: number): Promise<void> {
  const format = { width: 400 };
  closures.push(new WeakRef(format));
  const label = udf([t.long], t.string, (id) => String(id).padEnd(format.width));
  const frame = tutti.rangeFrame(1e12).select((c) => label(c.id));
  if (index % 3 === 0) await frame.collect({ timeoutMs: index }).catch(() => undefined);
  else if (index % 3 === 1) for await (const _ of frame) break;
  else await frame.batches().next();
}

for (let index = 0; index < 12; index += 1) {
  await request(index);
  gc?.();
}
const store = (): Promise<number> =>
  tutti
    .range(2000)
    .map(() => ({ text: "x".repeat(10_000) }))
    .toDF(struct({ text: t.string }))
    .count();
await store();
while (
  closures.some((one) => one.deref()) ||
  !/queries_running 0\n[^]*stored_rows_bytes 0\n/.test(await tutti.metrics())
) {
  await setImmediate();
  gc?.();
}
console.log("released");
