import type { Submitter } from "@tutti/runtime";
import type * as tasks from "./tasks.ts";

export interface Pool {
  readonly call: (name: keyof typeof tasks, value: unknown) => Promise<unknown>;
  /** Only Tutti can run an inline function. The others get its variable as an argument. */
  readonly executor?: Submitter;
  readonly close: () => Promise<void>;
}

export interface Work {
  readonly callCount: number;
  readonly atOnce: number;
  readonly targetRatioMax: number;
  readonly run: (pool: Pool, index: number) => Promise<unknown>;
}

let orders: readonly tasks.Order[] | undefined;
let bytes: Uint8Array | undefined;

const ordersOf = (): readonly tasks.Order[] =>
  (orders ??= Array.from({ length: 1000 }, (_, id) => ({
    id,
    customer: `customer ${id}`,
    total: id / 7,
    tags: ["a", "b"],
  })));
const megabyte = (): Uint8Array => (bytes ??= new Uint8Array(1 << 20).fill(3));
const add: Work["run"] = ({ call }, a) => call("add", { a, b: 1 });

/** Work with one call is timed from the start of its process. */
export const works: Readonly<Record<string, Work>> = {
  "from the start of the process to the first result": { callCount: 1, atOnce: 1, targetRatioMax: 1.2, run: add },
  "one call at a time": { callCount: 10_000, atOnce: 1, targetRatioMax: 0.9, run: add },
  "eight calls at a time": {
    callCount: 30_000,
    atOnce: 8,
    targetRatioMax: 0.6,
    run: ({ call }, index) => call("digest", `text ${index}`),
  },
  "50,000 calls at once": { callCount: 50_000, atOnce: 50_000, targetRatioMax: 0.4, run: add },
  "a new inline function for each call": {
    callCount: 10_000,
    atOnce: 8,
    targetRatioMax: 1.3,
    run: (pool, a) => pool.executor?.submit((b: number) => a + b, 1) ?? add(pool, a),
  },
  "1,000 objects in and out": {
    callCount: 300,
    atOnce: 4,
    targetRatioMax: 0.7,
    run: ({ call }) => call("discount", ordersOf()),
  },
  "a megabyte in": { callCount: 100, atOnce: 4, targetRatioMax: 1, run: ({ call }) => call("checksum", megabyte()) },
  "a megabyte both ways": {
    callCount: 100,
    atOnce: 4,
    targetRatioMax: 1,
    run: ({ call }) => call("invert", megabyte()),
  },
};
