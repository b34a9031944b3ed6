// Runs the writers in the places, below the working directory, and prints the problems as JSON. `main.ts` starts it.
import { strict as assert } from "node:assert";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import path from "node:path";
import { createContext, DatasetError } from "@tutti/dataset";
import { forgetWarnings } from "@tutti/stdx";
import { collectWarnings } from "@tutti/testkit";
import { openBucket } from "./open-bucket.ts";
import { cases, places, type Place } from "./places.ts";
import { writers, type Trial, type Visit, type Writer } from "./writers.ts";

const [choice = ""] = process.argv.slice(2);
const store = await openBucket();

const linesOf = (rows: readonly object[]): string[] => (rows as Visit[]).map(({ n, town }) => `${n} ${town}`).sort();

/** Each write keeps all rows, or fails with the cause and changes nothing. */
async function checkWrites(writer: Writer, place: Place, trial: Trial): Promise<void> {
  let expected: readonly Visit[] = [];
  for (const [index, towns] of (place.writes ?? cases).entries()) {
    const rows = towns.map((town, position) => ({
      town,
      n: 10 * index + position,
      note: randomText(position, place.noteBytes ?? 3),
    }));
    const cause = place.rejects?.((trait) => writer.traits.includes(trait), index) ?? false;
    const undo = place.prepare?.(`${trial.root}/out`);
    const writing = writer.write(trial, rows).finally(undo);
    if (cause === false) {
      await writing;
      // The trace shows this call.
      existsSync(`${trial.root}/acknowledged`);
      expected = [...expected.filter((old) => writer.keeps?.(old, rows) ?? true), ...rows];
    } else {
      // A stream counts each batch that it has started.
      const outcome = writer === writers["stream"] ? {} : { maybeApplied: false };
      await assert.rejects(writing, { code: "write-failed", message: cause, ...outcome });
    }
    const found = await writer
      .read(trial)
      .collect()
      .catch((thrown: unknown) => {
        if (
          expected.length === 0 &&
          thrown instanceof DatasetError &&
          ["not-found", "unknown-table"].includes(thrown.code)
        )
          return [];
        throw thrown;
      });
    assert.deepEqual(linesOf(found), linesOf(expected));
  }
}

/** Returns a string of varying length that Parquet does not compress. */
function randomText(seed: number, lengthMax: number): string {
  const length = lengthMax - ((seed * 7919) % Math.ceil(lengthMax / 2));
  return createHash("shake128", { outputLength: length }).update(String(seed)).digest("base64url").slice(0, length);
}

const results: [name: string, problem: string | null][] = [];
for (const [where, place] of Object.entries(places)) {
  for (const [who, writer] of Object.entries(writers)) {
    const name = `${who} on ${where}`;
    if (choice === "sample" ? !place.sample.includes(who) : !name.includes(choice)) continue;
    store.objects.clear();
    Object.assign(store, { fail: () => undefined, ignoresConditions: false }, place.store);
    const root = `${place.root.startsWith("s3:") ? place.root : path.resolve(place.root)}/${results.length}`;
    await using tutti = createContext({ settings: { "spark.sql.warehouse.dir": root } });
    try {
      forgetWarnings();
      const warnings = await collectWarnings(() =>
        checkWrites(writer, place, { tutti, root, scratch: path.resolve(`scratch-${results.length}`) }),
      );
      if (place.warning === undefined || writer.traits.includes("single")) assert.deepEqual(warnings, []);
      else assert.match(warnings.join(), place.warning);
      results.push([name, null]);
    } catch (thrown) {
      results.push([name, String(thrown)]);
    }
  }
}
store.close();
console.log(JSON.stringify(results));
