// ALS with 900,000 users and the default rank on a cluster. Their factors have 72 MB. Expected: a model, as in one process.
import { fork } from "node:child_process";
import { createContext } from "@tutti/dataset";
import { als } from "@tutti/dataset/ml";
import { startClusterExecutor, startWorker } from "@tutti/runtime/cluster";

if (process.argv[2] !== undefined) {
  const worker = await startWorker({ master: JSON.parse(process.argv[2]), slotCount: 2 });
  process.once("disconnect", () => worker.close());
} else {
  let worker;
  const onListening = (address) => (worker = fork(import.meta.filename, [JSON.stringify(address)]));
  const tutti = createContext({ executor: await startClusterExecutor({ workersMin: 1, onListening }) });
  const ratings = tutti.rangeFrame(0, 900_000).select(
    "id",
    (c) => c.id.mod(100).as("item"),
    (c) => c.id.mod(5).as("stars"),
  );
  const fitting = als({ user: "id", item: "item", rating: "stars", rounds: 1 }).fit(ratings);
  const got = await fitting.then(
    ({ users }) => users.length,
    (error) => error.message,
  );
  await tutti.close();
  worker.disconnect();
  const wrong = got === 900_000 ? 0 : 1;
  console.log(wrong ? `WRONG users of the model: expected 900000, got ${got}` : "ok users of the model");
  console.log(`${wrong} wrong of 1`);
  process.exitCode = wrong;
}
