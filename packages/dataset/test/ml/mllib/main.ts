// Compares stages with those of a real MLlib. `--record` renews answers.json, which mllib.long.test.ts reads. PEERS_PYTHON may name a
// Python with pyspark and numpy.
import { writeFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { createTally, fetchFromPypi } from "@tutti/testkit";
import { startPython } from "../../../bench/python-process.ts";
import { createContext } from "../../../src/index.ts";
import { checkCase, mllibCases } from "./cases.ts";

const { values } = parseArgs({ options: { record: { type: "boolean", default: false } } });
const python = process.env["PEERS_PYTHON"] ?? fetchFromPypi("mllib", ["pyspark==4.0.1", "numpy==2.4.6"]);
process.env["PYSPARK_PYTHON"] = python;
process.env["SPARK_LOCAL_IP"] = "127.0.0.1";
const peer = await startPython(path.join(import.meta.dirname, "peer.py"), [], python);
const tutti = createContext();
const tally = createTally();
const answers: Record<string, unknown> = {};
for (const one of mllibCases) {
  const { code, rows } = one;
  answers[code] = await peer.ask({ code, rows });
  await tally.check(code, () => checkCase(tutti, one, answers[code]));
}
if (values.record) writeFileSync(path.join(import.meta.dirname, "answers.json"), JSON.stringify(answers));
peer.close();
await tutti.close();
process.exitCode = tally.finish();
