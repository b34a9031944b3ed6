import { expect, test } from "vitest";
import { BufferPool } from "../../src/node/buffer-pool.ts";
import { FrameDecoder } from "../../src/server/frame-decoder.ts";

const size = 100_000;

test("a large buffer is used again after it was given back, and not before", () => {
  const pool = new BufferPool();
  const first = pool.take(size);
  expect(pool.take(size).buffer).not.toBe(first.buffer);
  pool.giveBack(first.subarray(10, 20));
  // A second return of the same memory must not lend it to two users.
  pool.giveBack(first);
  expect(pool.take(size - 1).buffer).toBe(first.buffer);
  expect(pool.take(size - 1).buffer).not.toBe(first.buffer);
});

test("frames are whole however the data is cut, and although its memory is freed", () => {
  const frames = [1, size, 3, 70_000, 0, 5].map((length, index) => Buffer.alloc(length, index + 1));
  const stream = Buffer.concat(
    frames.flatMap((frame) => {
      const head = Buffer.alloc(4);
      head.writeInt32BE(frame.length);
      return [head, frame];
    }),
  );
  for (const step of [1, 3, 65_536, stream.length]) {
    const found: Uint8Array[] = [];
    const decoder = new FrameDecoder(size, (frame) => void found.push(frame));
    for (let start = 0; start < stream.length; start += step) {
      const data = Buffer.allocUnsafeSlow(Math.min(step, stream.length - start));
      stream.copy(data, 0, start);
      decoder.push(data);
    }
    expect(found.map((frame) => Buffer.from(frame).equals(frames[found.indexOf(frame)] ?? Buffer.alloc(0)))).toEqual(
      frames.map(() => true),
    );
  }
});
