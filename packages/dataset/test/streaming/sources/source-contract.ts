// The rules that every replayable source keeps. docs/reference/streaming.md#positions states them for users.
// oxlint-disable typescript/no-unsafe-assignment -- the plans are untyped, as in a JavaScript program
import { cp, mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createContext, type Context } from "../../../src/index.ts";
import { memorySink, type StreamProgress } from "../../../src/streaming/index.ts";
import { runOnce, type Loose } from "../streams.ts";

/** A store whose data is in one directory. */
export interface OpenStore {
  /** Adds one row. */
  add(value: string): Promise<unknown>;
  /** Returns a stream of all rows, with the column `value`. */
  read(): Loose;
  /** Ends the connection or the session of the source. */
  interrupt?(): Promise<void>;
  close?(): Promise<void>;
}

export interface SourceKind {
  open(tutti: Context, directory: string): Promise<OpenStore>;
  /** Converts the `endOffset` of a report. */
  positionOf(offset: Loose): number | bigint;
  /** The warning of a source that reads rows of a restored store again. undefined: it never does. */
  readonly repeatWarning?: RegExp;
}

const remedy = /new checkpoint|deletedRecords/;

/** A query with a checkpoint, and its store. */
class Trial implements AsyncDisposable {
  readonly tutti: Context = createContext();
  readonly got: string[] = [];
  readonly added: string[] = [];
  readonly positions: (number | bigint)[] = [];
  readonly #kind: SourceKind;
  readonly #root: string;

  constructor(kind: SourceKind, root: string) {
    this.#kind = kind;
    this.#root = root;
  }

  pathOf(name: string): string {
    return path.join(this.#root, name);
  }

  get options(): Loose {
    const onProgress = ({ sources }: StreamProgress): number =>
      this.positions.push(this.#kind.positionOf(sources[0]?.endOffset));
    return { checkpoint: this.pathOf("checkpoint"), onProgress };
  }

  async withStore(use: (store: OpenStore) => Promise<unknown>): Promise<void> {
    await mkdir(this.pathOf("store"), { recursive: true });
    const store = await this.#kind.open(this.tutti, this.pathOf("store"));
    try {
      await use(store);
    } finally {
      await store.close?.();
    }
  }

  async add(store: OpenStore, count: number): Promise<void> {
    for (let index = 0; index < count; index += 1) {
      this.added.push(`row-${this.added.length}`);
      await store.add(this.added.at(-1) ?? "");
    }
  }

  /** Adds rows, and runs the query until it has read all. */
  run(count: number): Promise<void> {
    return this.withStore(async (store) => {
      await this.add(store, count);
      const { rows } = await runOnce(store.read(), this.options);
      this.got.push(...rows.map(({ value }) => String(value)));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.tutti.close();
    await rm(this.#root, { recursive: true });
  }
}

/** Registers the tests of the contract for one kind of source. */
export function testSourceContract(kind: SourceKind): void {
  const begin = async (): Promise<Trial> => new Trial(kind, await mkdtemp(path.join(tmpdir(), "tutti-contract-")));

  test("within one store, the position never goes back, and each row counts once", async () => {
    await using trial = await begin();
    const warnings = await collectWarnings(async () => {
      await trial.run(2);
      await trial.withStore(async (store) => {
        const sink = memorySink();
        await using query = await store.read().writeTo(sink, trial.options);
        for (let round = 1; round <= 3; round += 1) {
          await query.processAllAvailable();
          await store.interrupt?.();
          await trial.add(store, 1);
          await expect.poll(() => sink.rows.length).toBeGreaterThanOrEqual(round);
        }
        await query.processAllAvailable();
        trial.got.push(...sink.rows.map(({ value }) => String(value)));
      });
      await trial.run(1);
    });
    expect(trial.got.toSorted()).toEqual(trial.added.toSorted());
    expect(trial.positions).toEqual(trial.positions.toSorted((left, right) => Number(left) - Number(right)));
    expect(warnings).toEqual([]);
  });

  // The query has read 5 rows, of which the copy has 2. The counts put the end of the store before, at and after the position.
  const fates = [
    ...[1, 5, 7].map((count) => ["recreated", count] as const),
    ...[0, 1, 3, 7].map((count) => ["restored", count] as const),
    ["replaced by an older store", 0] as const,
  ];
  test.each(fates)(
    "if the store is %s and gets %i rows, the query reads them or names a remedy",
    async (fate, count) => {
      await using trial = await begin();
      const store = trial.pathOf("store");
      const copy = trial.pathOf("copy");
      if (fate === "replaced by an older store") {
        await trial.withStore((other) => trial.add(other, 2));
        await rename(store, copy);
      }
      await trial.run(2);
      if (fate === "restored") await cp(store, copy, { recursive: true, preserveTimestamps: true });
      await trial.run(3);
      await rm(store, { recursive: true });
      if (fate !== "recreated") await rename(copy, store);
      let failure: unknown;
      const warnings = await collectWarnings(async () => {
        // The second run shows that the position is one of the new store.
        await trial.run(count).then(
          () => trial.run(1),
          (thrown: unknown) => (failure = thrown),
        );
      });
      const mayRepeat = warnings.some((warning) => kind.repeatWarning?.test(warning));
      if (failure === undefined)
        expect((mayRepeat ? [...new Set(trial.got)] : trial.got).toSorted()).toEqual(trial.added.toSorted());
      else expect(failure).toMatchObject({ name: "DatasetError", message: expect.stringMatching(remedy) });
    },
  );
}
