import { Duplex } from "node:stream";
import type { Link } from "@tutti/link";

/** Largest frame that is sent, and the unsent bytes from which a writer waits. */
const chunkBytesMax = 1_048_576;

/** Returns a stream of bytes over a new link, with backpressure in both directions. Either one ends with the other. */
export function streamOver(link: Link): Duplex {
  let onDrained: (() => void) | undefined;
  const stream = new Duplex({
    read: () => link.setPaused?.(false),
    write(chunk: Buffer, _encoding, done) {
      // The link keeps its frames, and the writer may use its memory again.
      for (let at = 0; at < chunk.length; at += chunkBytesMax)
        link.send(Buffer.from(chunk.subarray(at, at + chunkBytesMax)));
      if (link.unsentBytes < chunkBytesMax) done();
      else onDrained = done;
    },
    destroy(error, done) {
      link.destroy();
      done(error);
    },
  });
  link.listen({
    frame: (bytes) => {
      if (!stream.push(bytes)) link.setPaused?.(true);
    },
    drained: () => {
      const done = onDrained;
      onDrained = undefined;
      done?.();
    },
    down: () => void stream.destroy(),
  });
  return stream;
}
