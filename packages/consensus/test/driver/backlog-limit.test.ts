import { expect, test } from "vitest";
import { BacklogLimit } from "../../src/driver/backlog-limit.ts";

/** A follower of three voters whose machine lags. Its backlog is full at 10 entries or 100 bytes. */
function createScene() {
  const actions: string[] = [];
  const status = { logged: 5n, committed: 5n, role: "following" };
  const core = { status: () => status, isInStep: true, configuration: { voters: [1, 2, 3], observers: [] } };
  const backlog = { size: { entries: 10, bytes: 0 }, isEmpty: false };
  const progress = { pace: "lagging" };
  const note = (action: string) => (): void => void actions.push(action);
  const links = { leave: note("leave"), rejoin: note("rejoin"), isAway: false, settledPeers: new Set([2, 3]) };
  const parts = {
    core,
    backlog,
    progress,
    links,
    onHeld: note("hold"),
    handOver: note("hand over"),
    warn: note("warn"),
  };
  const limit = new BacklogLimit(parts as never, { snapshotEntries: 10, snapshotBytes: 100 });
  const tick = (): string => (limit.tick(), actions.splice(0).join());
  return { ...parts, status, limit, tick };
}

type Scene = ReturnType<typeof createScene>;

test.each<[string, (scene: Scene) => unknown, string]>([
  ["is full of entries", () => undefined, "hold"],
  ["is full of bytes", ({ backlog }) => (backlog.size = { entries: 1, bytes: 100 }), "hold"],
  ["is almost full", ({ backlog }) => (backlog.size = { entries: 9, bytes: 99 }), ""],
  ["is only a burst", ({ progress }) => (progress.pace = "quick"), ""],
  ["belongs to a join", ({ core }) => (core.isInStep = false), ""],
])("a member holds its writes only if its lasting backlog is full: it %s", (_, prepare, actions) => {
  const scene = createScene();
  prepare(scene);
  expect([scene.tick(), scene.limit.held !== undefined]).toEqual([actions, actions !== ""]);
});

test("held writes continue when the backlog has shrunk", async () => {
  const { tick, limit, backlog } = createScene();
  tick();
  const { held } = limit;
  backlog.size.entries = 9;
  tick();
  expect([await held, limit.held]).toEqual([undefined, undefined]);
});

const entry = (bytes: number) => ({ payload: new Uint8Array(bytes) });
const append = (count: number, bytes = 0) => ({
  kind: "append",
  entries: Array.from({ length: count }, () => entry(bytes)),
});

test.each<[string, object, (scene: Scene) => unknown, string]>([
  ["twice the entries", append(10), () => undefined, "hold,warn,leave"],
  ["twice the bytes", { kind: "accept", accepted: [{ entry: entry(100) }] }, () => undefined, "hold,warn,leave"],
  ["less than twice the limit", append(9, 1), () => undefined, "hold"],
  ["writes without entries", { kind: "epochs" }, () => undefined, "hold"],
  ["no commit without it", append(10), ({ status }) => (status.committed = 5n), "hold"],
  ["no quorum without it", append(10), ({ links }) => links.settledPeers.delete(3), "hold"],
  ["the leadership", append(10), ({ status }) => (status.role = "leading"), "hold,hand over"],
])("a member leaves only if the others commit twice its limit: it has %s", (_, write, change, actions) => {
  const scene = createScene();
  scene.tick();
  Object.assign(scene.status, { logged: 20n, committed: 6n });
  scene.limit.noteWrites([{ write }] as never);
  change(scene);
  expect([scene.tick(), scene.limit.held === undefined]).toEqual([actions, actions.endsWith("leave")]);
});

test.each([
  [false, [2, 3], ""],
  [true, [2, 3], "rejoin"],
  [false, [2], "rejoin"],
])("a member that is away returns if its backlog is empty (%s) or %j are no quorum", (isEmpty, peers, actions) => {
  const { tick, backlog, links } = createScene();
  Object.assign(links, { isAway: true, settledPeers: new Set(peers) });
  backlog.isEmpty = isEmpty;
  expect(tick()).toBe(actions);
});
