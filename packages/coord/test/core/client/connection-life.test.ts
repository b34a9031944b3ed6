import { createPrng } from "@tutti/stdx";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  ConnectionLife,
  type LifeEffect,
  type LifeInput,
  type LifeOptions,
} from "../../../src/core/client/connection-life.ts";

const timeoutMs = 3000;
const password = Uint8Array.from({ length: 16 }, (_, index) => index);

/** A session with a clock that the test moves. */
class World {
  readonly life: ConnectionLife;
  monotonicMs = 0;

  constructor(options: Partial<LifeOptions> = {}) {
    this.life = new ConnectionLife({
      hostCount: 1,
      sessionTimeoutMs: timeoutMs,
      backoffMs: 100,
      backoffMsMax: 400,
      allowReadOnly: false,
      renew: false,
      prng: createPrng(7),
      ...options,
    });
  }

  step(input: LifeInput): string[] {
    return this.life.step(input, this.monotonicMs).map(shown);
  }

  /** Runs all timers up to a time. Returns the effects. */
  until(monotonicMs: number): string[] {
    const trace: string[] = [];
    for (let due = this.life.deadlineMs; due !== undefined && due <= monotonicMs; due = this.life.deadlineMs) {
      this.monotonicMs = Math.max(due, this.monotonicMs);
      trace.push(...this.step({ kind: "tick" }).map((one) => `${Math.round(this.monotonicMs)} ${one}`));
    }
    this.monotonicMs = monotonicMs;
    return trace;
  }

  welcome(response: Partial<{ timeoutMs: number; sessionId: bigint; readOnly: boolean }> = {}): string[] {
    const opened = this.step({ kind: "opened" });
    const answer = { protocolVersion: 0, timeoutMs, sessionId: 5n, password, ...response };
    return [...opened, ...this.step({ kind: "connectResponse", response: answer })];
  }

  connect(): this {
    this.step({ kind: "start" });
    this.welcome();
    return this;
  }
}

function shown(effect: LifeEffect): string {
  switch (effect.kind) {
    case "dial":
    case "probe":
      return `${effect.kind} ${effect.host}`;
    case "greet":
      return `greet ${effect.request.sessionId} zxid ${effect.request.lastZxidSeen}`;
    case "state":
      return effect.state;
    default:
      return effect.kind;
  }
}

describe("a session", () => {
  test("starts with a connection, a connect request and the server's response", () => {
    const world = new World();
    expect(world.step({ kind: "start" })).toEqual(["dial 0"]);
    expect(world.welcome()).toEqual(["greet 0 zxid 0", "connected", "resume"]);
    expect(world.life.sessionId).toBe(5n);
  });

  test("sends a ping after a third of the timeout, and drops a silent connection after two thirds", () => {
    const world = new World().connect();
    expect(world.until(2999)).toEqual(["1000 ping", "2000 drop", "2000 suspended", "2000 interrupt", "2000 dial 0"]);
  });

  test("is uncertain one timeout after the last answered request was sent, and expired a third later", () => {
    const world = new World().connect();
    world.monotonicMs = 500;
    world.life.answered(500, 400, { zxid: 9n, err: 0 });
    world.step({ kind: "lost" });
    const states = world.until(10_000).filter((one) => /uncertain|expired/.test(one));
    expect(states).toEqual(["3400 uncertain", "4400 expired"]);
    expect(world.life.deadlineMs).toBeUndefined();
    expect(world.step({ kind: "lost" })).toEqual([]);
  });

  test("is not proven alive by a reply that denies it, but keeps the zxid of that reply", () => {
    for (const err of [-112, -118]) {
      const world = new World().connect();
      world.monotonicMs = 500;
      world.life.answered(500, 400, { zxid: 9n, err });
      expect(world.step({ kind: "lost" }).slice(0, 2)).toEqual(["suspended", "interrupt"]);
      expect(world.welcome().at(0)).toBe("greet 5 zxid 9");
      const late = new World().connect();
      late.monotonicMs = 500;
      late.life.answered(500, 400, { zxid: 9n, err });
      late.step({ kind: "lost" });
      expect(late.until(10_000).find((one) => one.includes("uncertain"))).toBe("3000 uncertain");
    }
  });

  test("resumes at another server with its id and its latest zxid", () => {
    const world = new World({ hostCount: 3 }).connect();
    world.monotonicMs = 500;
    world.life.answered(500, 400, { zxid: 9n, err: 0 });
    const [suspended, interrupt, dial] = world.step({ kind: "lost" });
    expect([suspended, interrupt]).toEqual(["suspended", "interrupt"]);
    expect(dial).toMatch(/^dial \d$/);
    expect(world.welcome()).toEqual(["greet 5 zxid 9", "connected", "resume"]);
  });

  test("tries each host once, and then pauses for longer each time", () => {
    const world = new World({ hostCount: 3 });
    const dials = [...world.step({ kind: "start" })];
    for (let count = 1; count < 3; count += 1) dials.push(...world.step({ kind: "lost" }));
    expect(dials.toSorted()).toEqual(["dial 0", "dial 1", "dial 2"]);
    const pauses: number[] = [];
    for (let round = 0; round < 5; round += 1) {
      expect(world.step({ kind: "lost" })).toEqual([]);
      const pauseMs = (world.life.deadlineMs ?? 0) - world.monotonicMs;
      pauses.push(pauseMs);
      world.until(world.life.deadlineMs ?? 0);
      world.step({ kind: "lost" });
      world.step({ kind: "lost" });
    }
    for (const [index, maxMs] of [100, 200, 400, 400, 400].entries()) {
      expect(pauses[index]).toBeGreaterThanOrEqual(maxMs / 2);
      expect(pauses[index]).toBeLessThanOrEqual(maxMs);
    }
  });

  test("uses the seed for the order of the hosts", () => {
    const orderOf = (seed: number): string[] => {
      const world = new World({ hostCount: 5, prng: createPrng(seed) });
      return [0, 1, 2, 3, 4].flatMap((index) => world.step({ kind: index === 0 ? "start" : "lost" }));
    };
    expect(orderOf(1)).toEqual(orderOf(1));
    expect(new Set([1, 2, 3, 4, 5].map((seed) => orderOf(seed).join()))).not.toHaveProperty("size", 1);
  });

  test("ends if the server does not know it", () => {
    const world = new World().connect();
    world.step({ kind: "lost" });
    world.until(150);
    expect(world.welcome({ timeoutMs: 0, sessionId: 0n })).toEqual(["greet 5 zxid 0", "drop", "expired", "interrupt"]);
  });

  test("is renewed after an expiry without the old zxid, which a wiped server may never reach", () => {
    const world = new World({ renew: true }).connect();
    world.monotonicMs = 500;
    world.life.answered(500, 400, { zxid: 9n, err: 0 });
    world.step({ kind: "lost" });
    expect(world.welcome({ timeoutMs: 0 })).toEqual([
      "greet 5 zxid 9",
      "drop",
      "expired",
      "interrupt",
      "connecting",
      "dial 0",
    ]);
    expect(world.welcome()).toEqual(["greet 0 zxid 0", "connected", "resume"]);
  });

  test("is tried again after a stall of its process, and expires only after the usual time in which it has run", () => {
    const world = new World().connect();
    world.monotonicMs = 60_000;
    expect(world.step({ kind: "tick" })).toEqual(["uncertain", "drop", "interrupt", "dial 0"]);
    expect(world.life.isOverdue).toBe(true);
    expect(world.step({ kind: "opened" })).toEqual(["greet 5 zxid 0"]);
    expect(world.until(100_000)).toContain("63000 expired");
  });

  test("of a directory never gives up by time", () => {
    const world = new World({ directory: { protocolVersion: 2, password, pingMs: 1000 } }).connect();
    expect(new Set(world.until(100_000).map((one) => one.split(" ")[1]))).toEqual(new Set(["ping"]));
    expect(world.step({ kind: "lost" })).toEqual(["suspended", "interrupt", "dial 0"]);
    expect(world.until(1e12)).toEqual([]);
    expect(world.welcome()).toEqual(["greet 5 zxid 0", "connected", "resume"]);
  });

  test("does not send the id of a read-only session to another server", () => {
    const world = new World({ allowReadOnly: true });
    world.step({ kind: "start" });
    expect(world.welcome({ readOnly: true })).toContain("connectedReadOnly");
    world.monotonicMs = 500;
    world.step({ kind: "lost" });
    expect(world.welcome({ sessionId: 6n })).toEqual(["greet 0 zxid 0", "connected", "resume"]);
  });

  test("waits before it reconnects to a server that closes new connections", () => {
    const world = new World().connect();
    world.monotonicMs = 1;
    expect(world.step({ kind: "lost" })).toEqual(["suspended", "interrupt"]);
    expect(world.life.deadlineMs).toBeGreaterThanOrEqual(50);
  });

  test("is connected again if a late reply arrives while it is uncertain", () => {
    const world = new World().connect();
    world.monotonicMs = 2900;
    world.life.received(2900);
    expect(world.until(3000)).toEqual(["2900 ping", "3000 uncertain"]);
    expect(world.life.answered(3050, 2900, { zxid: 1n, err: 0 }).map(shown)).toEqual(["connected"]);
  });

  test("has at most one channel and always ends, whatever happens", () => {
    const happening = fc.oneof(
      fc.constant("opened" as const),
      fc.constant("connectResponse" as const),
      fc.constant("unknown" as const),
      fc.constant("lost" as const),
      fc.record({ waitMs: fc.integer({ min: 1, max: 2000 }) }),
    );
    fc.assert(
      fc.property(fc.array(happening, { maxLength: 60 }), fc.integer(), fc.boolean(), (script, seed, renew) => {
        const world = new World({ hostCount: 2, prng: createPrng(seed), renew });
        let channelCount = 0;
        const watch = (trace: readonly string[]): void => {
          for (const one of trace) {
            if (/dial/.test(one)) channelCount += 1;
            if (/drop/.test(one)) channelCount = 0;
            expect(channelCount).toBeLessThanOrEqual(1);
          }
        };
        watch(world.step({ kind: "start" }));
        for (const event of script) {
          if (typeof event === "object") watch(world.until(world.monotonicMs + event.waitMs));
          else if (channelCount === 0) continue;
          else if (event === "lost") {
            channelCount = 0;
            watch(world.step({ kind: "lost" }));
          } else if (event === "opened") watch(world.step({ kind: "opened" }));
          else {
            const sessionId = event === "connectResponse" ? 5n : 0n;
            const response = {
              protocolVersion: 0,
              timeoutMs: event === "connectResponse" ? timeoutMs : 0,
              sessionId,
              password,
            };
            watch(world.step({ kind: "connectResponse", response }));
          }
          const { deadlineMs } = world.life;
          expect(deadlineMs === undefined || Number.isFinite(deadlineMs)).toBe(true);
        }
        watch(world.step({ kind: "end", state: "closed" }));
        expect(channelCount).toBe(0);
        expect(world.life.deadlineMs).toBeUndefined();
      }),
      { numRuns: 300 },
    );
  });
});

describe("on a read-only server, a session", () => {
  const readOnly = { allowReadOnly: true, hostCount: 2 };

  test("probes one host after the other, less and less often, and moves to a writable one", () => {
    const world = new World(readOnly);
    const [dial] = world.step({ kind: "start" });
    world.welcome({ readOnly: true });
    const other = dial === "dial 0" ? 1 : 0;
    expect(world.until(100)).toEqual([`100 probe ${other}`]);
    expect(world.step({ kind: "probed", host: other, isWritable: false })).toEqual([]);
    expect(world.until(300)).toEqual([`300 probe ${1 - other}`]);
    world.step({ kind: "probed", host: 1 - other, isWritable: false });
    expect(world.until(700).filter((line) => line.includes("probe"))).toEqual([`700 probe ${other}`]);
    expect(world.step({ kind: "probed", host: other, isWritable: true })).toEqual([
      "drop",
      "suspended",
      "interrupt",
      `dial ${other}`,
    ]);
    expect(world.welcome({ readOnly: false, sessionId: 6n })).toContain("connected");
    expect(world.life.deadlineMs).toBeGreaterThan(world.monotonicMs);
  });

  test("is not proven alive, so locks end in time", () => {
    const world = new World(readOnly).connect();
    world.monotonicMs = 500;
    world.step({ kind: "lost" });
    world.welcome({ readOnly: true });
    expect(world.life.state).toBe("connectedReadOnly");
    for (let monotonicMs = 600; monotonicMs < timeoutMs; monotonicMs += 200) {
      world.until(monotonicMs);
      world.life.answered(monotonicMs, monotonicMs, { zxid: 1n, err: 0 });
    }
    world.until(timeoutMs);
    world.life.answered(timeoutMs, timeoutMs, { zxid: 1n, err: 0 });
    expect(world.life.state).toBe("uncertain");
    expect(world.life.isConnected).toBe(true);
  });

  test("that the server created itself stays alive", () => {
    const world = new World(readOnly);
    world.step({ kind: "start" });
    world.welcome({ readOnly: true });
    for (let monotonicMs = 200; monotonicMs < 3 * timeoutMs; monotonicMs += 200) {
      world.until(monotonicMs);
      world.life.answered(monotonicMs, monotonicMs, { zxid: 1n, err: 0 });
    }
    expect(world.life.state).toBe("connectedReadOnly");
  });
});
