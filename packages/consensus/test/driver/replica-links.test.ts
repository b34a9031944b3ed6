import { expect, test } from "vitest";
import { ForeignProtocols } from "../../src/driver/foreign-protocols.ts";
import { ReplicaLinks } from "../../src/driver/replica-links.ts";
import { SnapshotReceiver } from "../../src/driver/snapshots/snapshot-receiver.ts";
import type { TransportListener } from "../../src/ports/transport.ts";

/** Member 1 with links to 2 and 3. `take` returns what the core and the transport have got since its last call. */
function createScene() {
  const seen: string[] = [];
  const port = {
    send: (to: number) => seen.push(`send ${to}`),
    setPeers: (peers: readonly number[]) => seen.push(`peers ${peers.join()}`),
    close: async () => undefined,
  };
  let listener!: TransportListener;
  const step = ({ kind, peer, from }: { kind: string; peer?: number; from?: number }): number =>
    seen.push(`${kind} ${peer ?? from}`);
  const foreign = new ForeignProtocols("zab", () => seen.push("warning"));
  const transport = { attach: (_id: number, _peers: unknown, given: TransportListener) => ((listener = given), port) };
  const links = new ReplicaLinks({ id: 1, peers: [2, 3], transport, foreign, step, stepSoon: step } as never);
  for (const peer of [2, 3]) listener.linkUp(peer, 1);
  seen.length = 0;
  const receive = (from: number, kind: string, state?: string): void =>
    listener.message(from, 1, { kind, state } as never);
  const send = (to: number): void => links.send({ to, link: 1, message: {} } as never);
  return { links, listener, foreign, receive, send, take: () => seen.splice(0) };
}

test("the end of a replaced link and an unchanged list of peers have no effect", () => {
  const { links, listener, take } = createScene();
  listener.linkUp(2, 2);
  listener.linkDown(2, 1);
  listener.linkDown(3, 1);
  for (const peers of [[2, 3], [2], [2]]) links.setPeers(peers);
  expect([take(), [...links.linked]]).toEqual([["linkUp 2", "linkDown 3", "peers 2"], [2]]);
});

test("a member that is away passes nothing on, but notices which peers lack a leader", () => {
  const { links, listener, receive, send, take } = createScene();
  links.leave();
  expect([take(), links.isAway]).toEqual([["linkDown 2", "linkDown 3"], true]);
  send(2);
  listener.linkUp(4, 1);
  for (const kind of ["notification", "heartbeat"]) {
    receive(2, kind, "looking");
    receive(2, "ping");
    expect([...links.settledPeers]).toEqual([3, 4]);
    receive(2, kind, "following");
  }
  listener.linkDown(3, 7);
  listener.linkDown(4, 1);
  expect([take(), [...links.settledPeers]]).toEqual([[], [2, 3]]);
});

test("a member returns on new links, unless it has closed", async () => {
  const { links, listener, receive, send, take } = createScene();
  links.leave();
  take();
  links.rejoin();
  receive(2, "ping");
  await Promise.resolve();
  expect([take(), links.isAway]).toEqual([["peers 3", "peers 2,3", "peers 2", "peers 2,3"], false]);
  listener.linkUp(2, 2);
  for (const to of [2, 3]) send(to);
  links.rejoin();
  await links.close();
  expect(take()).toEqual(["linkUp 2", "send 2"]);
});

test("a member with another protocol causes one warning for each link", () => {
  const { listener, foreign, receive, take } = createScene();
  for (const _ of [1, 2]) receive(2, "heartbeat");
  expect([take(), foreign.problem]).toEqual([
    ["warning", "message 2", "message 2"],
    expect.stringMatching(/^member 2/),
  ]);
  listener.linkDown(2, 1);
  expect(foreign.problem).toBeUndefined();
});

test("a streamed snapshot pauses its link while the disk lags, and its file stays only if it is installed", async () => {
  const seen: string[] = [];
  const note = (text: string) => async (): Promise<void> => void seen.push(text);
  const writer = { append: note("append"), finish: note("finish"), abandon: note("abandon") };
  const receiver = new SnapshotReceiver({
    wal: { receiveSnapshot: async () => writer as never, receivedChunk: () => new Uint8Array(1) },
    setPaused: (_peer, isPaused) => seen.push(isPaused ? "pause" : "resume"),
    onWritten: () => undefined,
    failed: () => seen.push("failed"),
  });
  const receive = (peer: number, chunk: Uint8Array | undefined, last: boolean): Uint8Array | undefined =>
    receiver.receive(peer, { position: 1n, chunk, last } as never)?.chunk;
  const take = async (): Promise<string> => (await new Promise(setImmediate), seen.splice(0).join());
  const large = new Uint8Array(8 * 1024 * 1024);
  for (const isLast of [false, false, true]) expect(receive(2, large, isLast) !== undefined).toBe(isLast);
  expect(await take()).toBe("pause,append,append,resume,append,resume,finish");
  const standIn = receive(2, undefined, true)!;
  expect((await take()).split(",").toSorted()).toEqual(["abandon", "finish", "resume"]);
  receive(3, undefined, true);
  await take();
  receiver.installed({ position: 1n, chunks: [standIn] });
  await receiver.close();
  expect(seen).toEqual(["abandon"]);
});
