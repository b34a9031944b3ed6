// A put is one request, unless the nodes of its queue are missing. While it creates them, later puts of its session
// would overtake it, so they wait for their turn.
import { raceAbort } from "@tutti/stdx";
import { sharedLimits } from "../../client/calls/call-limits.ts";
import { withWrites } from "../../client/calls/call-writes.ts";
import { ignore } from "../../client/calls/composite-calls.ts";
import { copyData } from "../../client/calls/copy-data.ts";
import { createSessionMaps } from "../../client/calls/shared-work.ts";
import type { CallOptions, Data } from "../../client/session/session.ts";
import { childPath } from "../../core/tree/zookeeper-path.ts";
import { abortOf, withLimits } from "../shared/recipe-options.ts";
import { ensureReliably, retry } from "../shared/steps.ts";
import type { QueueLayout } from "./queue-layout.ts";

/** The unfinished puts of a session into one queue. */
interface Line {
  /** Resolves when each of them has ended, or has sent its last request. */
  allSent: Promise<void>;
  unfinishedCount: number;
  /** The number of puts that wait for their turn, or create the nodes. */
  heldCount: number;
  lacksNodes: boolean;
}

const linesOf = createSessionMaps<Line>();

/** Adds an item whose name starts with `name`. */
export function putItem(
  { session, path, what, codec }: QueueLayout,
  { name, value }: { name: string; value: unknown },
  options: CallOptions,
): Promise<void> {
  const entries = childPath(path, "entries");
  const data = copyData(codec === undefined ? (value as Data) : codec.encode(value));
  const mode = "persistentSequential";
  const startMs = performance.now();
  const limits = sharedLimits(options);
  const create = (): Promise<unknown> => session.create(childPath(entries, name), data, { ...limits(), mode });
  return withWrites((writes) =>
    withPlaceInLine(linesOf(session), entries, async ({ line, earlier, passTurn }) => {
      for (let isHeld = line.heldCount > 0; ; isHeld = true) {
        if (isHeld) {
          line.heldCount += 1;
          try {
            // Each put tries by itself, because another one may have other permissions or less time.
            if (line.lacksNodes) await ensureReliably(session, entries, { ...limits(), writes });
            line.lacksNodes = false;
            await withLimits(options, { what, spentMs: performance.now() - startMs }, (signal) =>
              raceAbort(earlier, signal, () => abortOf(signal, what)),
            );
          } finally {
            line.heldCount -= 1;
          }
        }
        const created = writes.track(retry(create));
        if (isHeld) passTurn();
        if ((await created.catch(ignore("no-node"))) !== undefined) return;
        line.lacksNodes = true;
      }
    }),
  );
}

interface Place {
  readonly line: Line;
  /** Resolves when it is the turn of this put. */
  readonly earlier: Promise<void>;
  /** Lets the next put follow before this one has ended. */
  readonly passTurn: () => void;
}

async function withPlaceInLine(
  lines: Map<string, Line>,
  key: string,
  put: (place: Place) => Promise<void>,
): Promise<void> {
  const line = lines.get(key) ?? { allSent: Promise.resolve(), unfinishedCount: 0, heldCount: 0, lacksNodes: false };
  lines.set(key, line);
  const earlier = line.allSent;
  const { promise, resolve } = Promise.withResolvers<void>();
  line.allSent = promise;
  line.unfinishedCount += 1;
  const passTurn = (): void => resolve(earlier);
  try {
    await put({ line, earlier, passTurn });
  } finally {
    passTurn();
    line.unfinishedCount -= 1;
    if (line.unfinishedCount === 0) lines.delete(key);
  }
}
