import { pathToFileURL } from "node:url";
import { inspect } from "node:util";
import { collectWarnings } from "@tutti/testkit";
import { expect, test } from "vitest";
import { createExecutor } from "../../../../src/index.ts";
import { captureClosures, reviveClosures } from "../../../../src/internal.ts";
import { decodeGraph } from "../../../../src/shipping/closure/graph/wire.ts";
import { jobOf } from "../../../executor/job-contract.ts";
import { writeFolder } from "../../project/write-folder.ts";

const usersOf = () => Array.from({ length: 400 }, (_, id) => ({ id, since: new Date(id), tags: ["a"] }));

async function send<T>(value: T) {
  const { bytes } = captureClosures([() => value]);
  const [read] = await reviveClosures(bytes);
  return { copy: read!() as T, nodeCount: decodeGraph(bytes).nodes.length };
}

test("tables are sent in one piece, and keep the objects that they share with other values", async () => {
  const users = usersOf();
  const weights = new Float32Array(800).fill(0.5);
  const vectors = users.map(({ id }) => [id, weights.subarray(id, id + 2)] as const);
  const value = {
    first: users[0],
    users,
    byId: new Map(users.map((one) => [one.id, one])),
    vectors,
    last: [users.at(-1)],
  };
  const { copy, nodeCount } = await send(value);
  expect(copy).toStrictEqual(value);
  expect(nodeCount).toBeLessThan(500);
  expect(copy.first).toBe(copy.users[0]);
  expect(copy.last[0]).toBe(copy.byId.get(399));
  expect(copy.vectors[0]![1].buffer).toBe(copy.vectors[1]![1].buffer);
});

test.each<[string, () => object]>([
  ["a hidden field", () => Object.defineProperty({}, "secret", { value: 1 })],
  ["a read-only item", () => Object.defineProperty([1], 0, { writable: false })],
  ["a frozen entry", () => Object.freeze({})],
  ["an entry without a prototype", () => Object.create(null) as object],
  ["a symbol key", () => ({ [Symbol.for("unit")]: 1 })],
  ["a Map with a property", () => Object.assign(new Map(), { name: "a" })],
  ["a Buffer", () => Buffer.from("a")],
])("a table keeps %s", async (_, make) => {
  const describe = (one: object) => [
    Object.getOwnPropertyDescriptors(one),
    Object.getPrototypeOf(one)?.constructor.name,
    Object.isFrozen(one),
  ];
  const { copy } = await send([...usersOf(), make()]);
  expect(describe(copy.at(-1)!)).toEqual(describe(make()));
});

test("a table of entries that link to each other is deeper than the serializer's stack", async () => {
  const chain: { next?: object | undefined }[] = Array.from({ length: 8000 }, () => ({}));
  for (const [index, link] of chain.entries()) link.next = chain[index + 1];
  const { copy } = await send(chain);
  expect(copy[7998]!.next).toBe(copy[7999]);
});

test("a class can read a table while it is defined", async () => {
  const users = usersOf();
  class Directory {
    static readonly last = users.at(-1)!.id;
  }
  expect((await send(Directory)).copy.last).toBe(399);
});

test("the fifth job that captures a large table is told to broadcast it", async () => {
  const code = "const ids = new Set(Array(20_000).keys()); export const make = () => (id) => ids.has(id);";
  const file = pathToFileURL(`${writeFolder({ "job.mjs": code })}/job.mjs`);
  const { make } = (await import(file.href)) as { make: () => () => boolean };
  await using executor = createExecutor({ threads: 0 });
  const run = () =>
    collectWarnings(() => executor.run(jobOf({ exportName: "none", partitionCount: 0, closures: [make()] })));
  for (let job = 0; job < 4; job += 1) expect(await run()).toEqual([]);
  expect(await run()).toEqual([expect.stringContaining("tutti.broadcast(ids)")]);
});

type Users = ReturnType<typeof usersOf>;

test.each<[string, (users: Users) => unknown]>([
  ["a value", (users) => (users[399]!.id = -0)],
  ["a date", (users) => users[200]!.since.setTime(-1)],
  ["a new key", (users) => Object.assign(users[7]!, { more: 1 })],
  ["a hidden property", (users) => Object.defineProperty(users[7]!, "hidden", { value: 1 })],
  ["a symbol", (users) => Object.assign(users[7]!, { [Symbol.for("mark")]: 1 })],
  ["a name on a list", (users) => Object.assign(users[7]!.tags, { name: 1 })],
  ["a hole", (users) => Reflect.deleteProperty(users[7]!.tags, 0)],
  ["a shared list", (users) => (users[7]!.tags = users[8]!.tags)],
  ["a lock", (users) => Object.freeze(users[7]!)],
  ["a prototype", (users) => Object.setPrototypeOf(users[7]!, null)],
])("a table that was sent three times still shows a change of %s", async (_, change) => {
  const [users, fresh] = [usersOf(), usersOf()];
  for (let round = 0; round < 3; round += 1) await send(users);
  for (const table of [users, fresh]) change(table);
  const describe = ({ copy }: { copy: Users }) => [
    inspect(copy, { showHidden: true, maxArrayLength: null }),
    copy[7]!.tags === copy[8]!.tags,
    Object.isFrozen(copy[7]),
  ];
  expect(describe(await send(users))).toEqual(describe(await send(fresh)));
});
