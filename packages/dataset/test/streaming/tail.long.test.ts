// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { appendFile, rename, stat } from "node:fs/promises";
import { gzipSync } from "node:zlib";
import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import { memorySink, stream } from "../../src/streaming/index.ts";
import { tailSource } from "../../src/streaming/sources/tail-source.ts";
import { openWithFolder } from "../open-with-folder.ts";
import { newFolder, runOnce, type Loose } from "./streams.ts";

const { tutti, directory } = await openWithFolder();

/** Gives each rotated file the next number, as logrotate does. */
function shift(log: string): void {
  for (let number = 40; number > 0; number -= 1)
    for (const end of ["", ".gz"])
      if (existsSync(`${log}.${number}${end}`)) renameSync(`${log}.${number}${end}`, `${log}.${number + 1}${end}`);
}

test.each(Array.from({ length: 30 }, (_, seed) => seed))(
  "each line arrives once and in order across rotations and restarts: seed %i",
  async (seed) => {
    const random = createPrng(seed);
    const folder = await newFolder(directory);
    const log = `${folder}/in/app.log`;
    writeFileSync(log, "");
    const open = async () => {
      const made = tailSource(seed % 2 === 0 ? log : `${log}*`, { bytesPerBatch: 1 + random.nextBelow(600) });
      await made.open?.(`${folder}/records`);
      return made;
    };
    let source = await open();
    let offset: Loose;
    const written: string[] = [];
    const read: string[] = [];
    const poll = async (): Promise<boolean> => {
      const next = await source.latest(offset);
      if (next === undefined) return false;
      // A restart repeats the batch.
      if (random.nextBelow(4) === 0) source = await open();
      read.push(...((await source.read(offset, next)) as Loose[]).map(({ value }) => value));
      offset = JSON.parse(JSON.stringify(next));
      await source.forget?.(offset);
      return true;
    };
    const append = (): void => {
      written.push(`line ${written.length} ${"ä".repeat(random.nextBelow(90))}`);
      appendFileSync(log, `${written.at(-1)}\n`);
    };
    await poll();
    for (let step = 0; step < 40; step += 1) {
      const action = random.nextBelow(12);
      if (action < 6) append();
      else if (action < 9) await poll();
      else if (action === 9) {
        shift(log);
        renameSync(log, `${log}.1`);
        if (random.nextBelow(2) === 0) await poll();
        writeFileSync(log, "");
      } else if (action === 10) {
        shift(log);
        copyFileSync(log, `${log}.1`);
        if (random.nextBelow(2) === 0) await poll();
        truncateSync(log);
      } else if (existsSync(`${log}.1`)) {
        writeFileSync(`${log}.1.gz`, gzipSync(readFileSync(`${log}.1`)));
        if (random.nextBelow(2) === 0) await poll();
        rmSync(`${log}.1`);
      }
    }
    while (await poll());
    expect(read).toEqual(written);
  },
);

test("a query waits for the end of a line, skips earlier rotations, and resumes from its checkpoint", async () => {
  const folder = await newFolder(directory);
  const log = `${folder}/in/app.log`;
  const run = async (start: "earliest" | "latest") =>
    (await runOnce(stream(tutti).tail(log, { start }), { checkpoint: `${folder}/${start}` })).rows.map(
      ({ value }) => value,
    );
  writeFileSync(`${log}.1`, "rotated\n");
  writeFileSync(log, "\uFEFFone\r\ntw");
  expect([await run("earliest"), await run("latest")]).toEqual([["one"], []]);
  appendFileSync(log, "o\n");
  expect([await run("earliest"), await run("latest")]).toEqual([["two"], ["two"]]);
});

test("rotations that overlap with the looks of a running query repeat no line", async () => {
  const log = `${await newFolder(directory)}/in/app.log`;
  writeFileSync(log, "");
  const sink = memorySink<{ value: string }>();
  const query = await stream(tutti).tail(log).writeTo(sink);
  const lines = Array.from({ length: 35 }, (_, index) => `line ${index}`);
  const looks: Promise<void>[] = [];
  for (const line of lines) {
    await appendFile(log, `${line}\n`);
    looks.push(query.processAllAvailable());
    await stat(log);
    shift(log);
    await rename(log, `${log}.1`);
  }
  await Promise.all([...looks, query.processAllAvailable()]);
  await query.stop();
  expect(sink.rows.map(({ value }) => value)).toEqual(lines);
});

test("a compressed rotation with lines after zero bytes fails the read", async () => {
  const folder = await newFolder(directory);
  const log = `${folder}/in/app.log`;
  const run = () => runOnce(stream(tutti).tail(log, { start: "earliest" }), { checkpoint: `${folder}/checkpoint` });
  writeFileSync(log, "one\n");
  await run();
  writeFileSync(`${log}.1.gz`, Buffer.concat([gzipSync("one\ntwo\n"), Buffer.alloc(512), gzipSync("three\n")]));
  writeFileSync(log, "");
  await expect(run()).rejects.toThrow("data follows the zero bytes");
});
