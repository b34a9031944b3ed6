import fc from "fast-check";
import { connect } from "node:net";
import { expect, test } from "vitest";
import { listenForLinks, type LinkError } from "../src/index.ts";
import { attempt, FrameRecorder, identity, proxy } from "./pair.ts";
import { recordsOf } from "../src/frames.ts";
import { SocketLink } from "../src/link.ts";
import { RecordReader } from "../src/record-reader.ts";

const secret = Buffer.from("known to both");

for (const [name, options] of [
  ["with a checksum", {}],
  ["with a secret", { secret }],
] as const) {
  test(`frames of every size arrive complete and in order ${name}`, async () => {
    const { server, dialed, accepted } = await attempt(options, options);
    const near = await dialed;
    const far = await accepted;
    const [, recorder] = [new FrameRecorder(near), new FrameRecorder(far)];
    const property = fc.asyncProperty(
      fc.array(fc.uint8Array({ maxLength: 200 }), { maxLength: 50 }),
      async (frames) => {
        const before = recorder.frames.length;
        for (const frame of [...frames, new Uint8Array(100_000).fill(7)]) near.send(frame);
        const received = await recorder.received(before + frames.length + 1);
        expect(received.slice(before, -1)).toEqual(frames);
        expect(received.at(-1)?.length).toBe(100_000);
      },
    );
    await fc.assert(property, { numRuns: 50 });
    near.close();
    expect((await recorder.down).code).toBe("closed");
    await server.close();
  });
}

test("each side knows the identity of the other", async () => {
  const { server, dialed, accepted } = await attempt({ identity: { ...identity, node: "7", about: { os: "x" } } });
  const near = await dialed;
  const far = await accepted;
  expect(far.peer).toEqual({ ...identity, node: "7", about: { os: "x" } });
  expect(near.peer).toEqual(identity);
  near.destroy();
  far.destroy();
  await server.close();
});

for (const [name, dialing, listening, code] of [
  ["a different secret", { secret: Buffer.from("other") }, { secret }, "wrong-secret"],
  ["a missing secret", {}, { secret }, "wrong-secret"],
  ["an unexpected secret", { secret }, {}, "wrong-secret"],
  ["a different cluster", { identity: { ...identity, cluster: "d" } }, {}, "wrong-cluster"],
  ["a different version", { identity: { ...identity, version: 2 } }, {}, "wrong-version"],
  ["a different protocol", { identity: { ...identity, protocol: "else" } }, {}, "wrong-protocol"],
  ["a node that is not admitted", {}, { admit: () => "not a member" }, "refused"],
] as const) {
  test(`${name} is refused, and both sides get the reason`, async () => {
    const { server, dialed, accepted } = await attempt(dialing, listening);
    await expect(dialed).rejects.toMatchObject({ code });
    await expect(accepted).rejects.toMatchObject({ code });
    await server.close();
  });
}

test("a peer of another version gets a remedy", async () => {
  const { server, dialed } = await attempt({ identity: { ...identity, version: 2 } });
  await expect(dialed).rejects.toThrow(/expected 1; install the same version of Tutti on both sides$/);
  await server.close();
});

test("a member of release 0.1.10 is rejected, and both sides get the remedy", async () => {
  const old = { identity: { ...identity, version: 4, oldestVersion: 1, node: "old" } };
  const { server, dialed, accepted } = await attempt(old, { identity: { ...identity, version: 4 } });
  const message = "peer old runs Tutti 0.1.10 or earlier; roll the ensemble to 0.2.0 first, or stop all members";
  await expect(accepted).rejects.toThrow(message);
  await expect(dialed).rejects.toThrow(message);
  await server.close();
});

test("a dialer rejects a member of release 0.1.10, too", async () => {
  const old = { identity: { ...identity, version: 4, oldestVersion: 1, node: "old" } };
  const { server, dialed } = await attempt({ identity: { ...identity, version: 4 } }, old);
  await expect(dialed).rejects.toThrow("peer old runs Tutti 0.1.10 or earlier");
  await server.close();
});

test("a later release that still speaks this version is accepted", async () => {
  const later = { identity: { ...identity, version: 5, oldestVersion: 4 } };
  const { server, dialed, accepted } = await attempt(later, { identity: { ...identity, version: 4 } });
  (await dialed).destroy();
  expect((await accepted).peer).toEqual(later.identity);
  (await accepted).destroy();
  await server.close();
});

test("an unknown cluster matches every cluster", async () => {
  const { server, dialed, accepted } = await attempt({ identity: { ...identity, cluster: "" } });
  (await dialed).destroy();
  (await accepted).destroy();
  await server.close();
});

for (const [name, options] of [
  ["checksum", {}],
  ["tag", { secret }],
] as const) {
  test(`a changed bit breaks the link because of its ${name}, and the record is not delivered`, async () => {
    const flip = proxy((chunk, count) => {
      // The first two chunks are the handshake.
      if (count > 2) chunk[chunk.length - 1] = (chunk.at(-1) as number) ^ 1;
      return chunk;
    });
    const { server, dialed, accepted } = await attempt(options, options, flip);
    const near = await dialed;
    const recorder = new FrameRecorder(await accepted);
    const other = new FrameRecorder(near);
    near.send(Buffer.from("hello"));
    expect((await recorder.down).code).toBe("malformed");
    expect(recorder.frames).toEqual([]);
    await other.down;
    await server.close();
  });
}

test("with a secret, a repeated record is not delivered twice", async () => {
  const twice = proxy((chunk, count) => (count > 2 ? Buffer.concat([chunk, chunk]) : chunk));
  const { server, dialed, accepted } = await attempt({ secret }, { secret }, twice);
  const near = await dialed;
  const recorder = new FrameRecorder(await accepted);
  near.send(Buffer.from("once"));
  expect((await recorder.down).code).toBe("malformed");
  expect(recorder.frames.map((frame) => Buffer.from(frame).toString())).toEqual(["once"]);
  near.destroy();
  await server.close();
});

test("a frame above the limit is refused by the sender, and breaks the link at the receiver", async () => {
  const { server, dialed, accepted } = await attempt({ frameBytesMax: 1 << 20 }, { frameBytesMax: 200_000 });
  const near = await dialed;
  const recorder = new FrameRecorder(await accepted);
  expect(() => near.send(new Uint8Array((1 << 20) + 1))).toThrow("[frame-too-large]");
  near.send(new Uint8Array(300_000));
  expect((await recorder.down).code).toBe("frame-too-large");
  await server.close();
});

test("a peer that reads nothing breaks the link before the memory limit is exceeded", async () => {
  const swallow = proxy((chunk, count) => (count > 2 ? undefined : chunk));
  const { server, dialed, accepted } = await attempt({ unsentBytesMax: 1 << 20 }, {}, swallow);
  const near = await dialed;
  const recorder = new FrameRecorder(await accepted);
  const own = new FrameRecorder(near);
  for (let count = 0; count < 40; count += 1) near.send(new Uint8Array(50_000));
  expect((await own.down).code).toBe("overflow");
  await recorder.down;
  await server.close();
});

test("a silent peer breaks the link, but one that only sends heartbeats does not", async () => {
  let isMute = false;
  const mute = proxy((chunk) => (isMute ? undefined : chunk));
  const timing = { heartbeatMs: 10, silenceMs: 80 };
  const { server, dialed, accepted } = await attempt(timing, timing, mute);
  const near = await dialed;
  const far = await accepted;
  const own = new FrameRecorder(near);
  const recorder = new FrameRecorder(far);
  const waited = performance.now() + 240;
  while (performance.now() < waited) await new Promise((resolve) => setImmediate(resolve));
  near.send(Buffer.from("still here"));
  await recorder.received(1);
  isMute = true;
  expect((await recorder.down).code).toBe("silent");
  await own.down;
  await server.close();
});

test.each([
  { what: "a record may take any time while its packets arrive", chunkBytes: 500, chunkMs: 50, frameCount: 1 },
  { what: "small messages keep no record open, however frequent", chunkBytes: 50, chunkMs: 1, frameCount: 0 },
])("$what", ({ chunkBytes, chunkMs, frameCount }) => {
  // The test is the clock.
  let nowMs = 0;
  let beat = (): void => {};
  let receive: (chunk: Uint8Array) => void = () => {};
  const socket = {
    writableLength: 0,
    on: (event: string, listener: typeof receive) => void (event === "data" && (receive = listener)),
    write() {},
    destroy() {},
  };
  const every = (_: number, run: () => void) => ((beat = run), () => {});
  const host = { monotonicMs: () => nowMs, every, soon: (run: () => void) => run() };
  const seal = { tagBytes: 0, tag: () => new Uint8Array(), open: () => ({ take() {}, end() {} }) };
  const reader = new RecordReader(seal, 2 ** 20);
  const link = new SocketLink({
    socket,
    reader,
    seal,
    peer: identity,
    options: { host, heartbeatMs: 10, silenceMs: 80 },
  } as never);
  const recorder = new FrameRecorder(link);
  const body = Buffer.concat([...recordsOf([new Uint8Array(10_000)])].flat());
  const head = Buffer.alloc(4);
  head.writeUInt32BE(body.length);
  receive(head);
  for (let start = 0; start < body.length; start += chunkBytes) {
    for (const endMs = nowMs + chunkMs; nowMs < endMs;) if ((nowMs += 1) % 10 === 0) beat();
    receive(body.subarray(start, start + chunkBytes));
  }
  expect(recorder.frames.filter(({ length }) => length === 10_000)).toHaveLength(frameCount);
});

test.each([{}, { secret }])("a changed length breaks the link at once, without waiting for the record", async (own) => {
  let isHit = false;
  const hit = proxy((chunk) => {
    if (!isHit) return chunk;
    isHit = false;
    const changed = Buffer.from(chunk);
    // 32 KiB more than was sent.
    changed[2] = (changed[2] ?? 0) ^ 0x80;
    return changed;
  });
  const { server, dialed, accepted } = await attempt(own, own, hit);
  const near = await dialed;
  const far = await accepted;
  const sender = new FrameRecorder(near);
  const recorder = new FrameRecorder(far);
  near.send(Buffer.from("first"));
  await recorder.received(1);
  isHit = true;
  near.send(Buffer.from("second"));
  expect((await recorder.down).message).toMatch(/malformed.*length of a record is damaged/);
  expect(recorder.frames.length).toBe(1);
  await sender.down;
  await server.close();
});

test("garbage, an incomplete hello and silence end the handshake and are reported", async () => {
  const failures: LinkError[] = [];
  let wake: () => void = () => undefined;
  const server = await listenForLinks(
    { host: "127.0.0.1", port: 0 },
    {
      identity,
      helloTimeoutMs: 60,
      onLink: () => expect.unreachable(),
      onFailure: (error) => {
        failures.push(error);
        wake();
      },
    },
  );
  for (const bytes of [Buffer.from("GET / HTTP/1.1\r\n\r\n"), Buffer.from([0, 0, 1]), Buffer.alloc(0)]) {
    const socket = connect(server.address.port, "127.0.0.1");
    socket.on("error", () => undefined).write(bytes);
  }
  while (failures.length < 3) {
    await new Promise<void>((resolve) => {
      wake = resolve;
    });
  }
  expect(failures.map(({ code }) => code).toSorted()).toEqual(["frame-too-large", "silent", "silent"]);
  await server.close();
});

test("a listener also accepts its second secret, and no third one", async () => {
  const [current, next, other] = [1, 2, 3].map((byte) => new Uint8Array(16).fill(byte));
  const listening = { secret: current, acceptedSecret: next };
  for (const used of [current, next]) {
    const { server, dialed, accepted } = await attempt({ secret: used }, listening);
    const recorder = new FrameRecorder(await accepted);
    (await dialed).send(Uint8Array.of(7));
    expect((await recorder.received(1))[0]?.[0]).toBe(7);
    (await dialed).destroy();
    await server.close();
  }
  for (const used of [other, undefined]) {
    const { server, dialed } = await attempt({ secret: used }, listening);
    await expect(dialed).rejects.toMatchObject({ code: "wrong-secret" });
    await server.close();
  }
});
