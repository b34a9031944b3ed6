import { rm } from "node:fs/promises";
import path from "node:path";
import { unpackStored } from "@tutti/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createFileDisk, createMemoryNetwork, defineMachine, openTypedReplica } from "../../src/index.ts";

let stored: string;
beforeAll(async () => {
  stored = await unpackStored(new URL("0.2.0.json", import.meta.url));
});
afterAll(() => rm(stored, { recursive: true }));

/** Client 1 has booked seat 7, and the machine has rejected the booking of client 2. */
const machine = defineMachine({
  initial: { seats: new Map<number, { name: string; since: Date }>() },
  commands: {
    book(state, seat: number, name: string) {
      if (state.seats.has(seat))
        throw Object.assign(new Error(`seat ${seat} is taken`), { code: "taken", status: 409 });
      state.seats.set(seat, { name, since: new Date(seat) });
      return state.seats.size;
    },
  },
});

test.each(["snapshot", "log"])(
  "a %s of release 0.2.0 repeats the result and the rejection of its requests",
  async (kind) => {
    await using replica = await openTypedReplica({
      id: 1,
      members: [1],
      machine,
      storage: createFileDisk(path.join(stored, `seats-${kind}`)),
      transport: createMemoryNetwork().transport,
      stopsOnDifference: true,
    });
    // The seat is free, so only a stored outcome can reject the request.
    const repeat = (client: bigint) => replica.withOptions({ request: { client, sequence: 1 } }).book(8, "Cy");
    expect(await repeat(1n)).toBe(1);
    await expect(repeat(2n)).rejects.toMatchObject({
      code: "proposal-rejected",
      message: expect.stringContaining("seat 7 is taken") as string,
    });
    expect(await replica.read(({ seats }) => [...seats])).toEqual([[7, { name: "Ada", since: new Date(7) }]]);
  },
);
