// The table of cuts. The connection of a call breaks at each of its requests, and the outage ends in each possible way.
// Then the outcome of the call is compared with the tree. `call-rows.ts` has the calls.
import { setImmediate as nextTurn } from "node:timers/promises";
import { collectWarnings } from "@tutti/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { createSocketChannel } from "../../src/client/connection/socket-channel.ts";
import { acls, connect, CoordError, type Dialable, type Session } from "../../src/index.ts";
import { startServer } from "../../src/server/index.ts";
import { ScriptedLink, useOwnFakeTimers } from "../client/scripted-link.ts";
import { callRows, type Row, type Subject } from "./call-rows.ts";
import { World } from "./world.ts";

/** Requests whose outcome no call waits for: the upkeep of watches, and the watch of a lease. */
export const unawaited: RegExp = /^(removeWatches|setWatches|exists .*\d{10}$)/;

const endings = ["reconnect", "expiry", "expiry with renew", "timeout", "abort", "close"] as const;
const timeoutMs = 2000;
/** An aborted call waits so long for its cleanup. */
const cleanupMs = 1000;

interface Table {
  readonly loss: "lost request" | "lost response";
  /** True to use a chroot on which the session has no permission. It owns only a node below that. */
  readonly isProtected: boolean;
  /** True to try only one ending for each call, in turns. */
  readonly isSample?: boolean;
}

interface Place {
  readonly server: Dialable;
  readonly chroot: string;
  readonly other: Session;
}

interface Cut extends Pick<Table, "loss"> {
  /** Number of the request, from 1. */
  readonly position: number;
  readonly ending: (typeof endings)[number];
}

async function openServer(): Promise<{ readonly server: Dialable; readonly base: string }> {
  if (process.env["TUTTI_TARGET"]?.startsWith("apache") === true) {
    const { address, chroot } = (await World.open()).target;
    useOwnFakeTimers();
    return { server: { dial: () => createSocketChannel({ ...address, tls: undefined, unref: false }) }, base: chroot };
  }
  useOwnFakeTimers();
  const server = await startServer({ tickTimeMs: 2 ** 30, sessionTimeoutMsMin: 1, sessionTimeoutMsMax: 2 ** 30 });
  onTestFinished(() => server.close());
  return { server, base: "" };
}

export async function openPlace(isProtected: boolean): Promise<Place> {
  const { server, base } = await openServer();
  const chroot = isProtected ? `${base}/tenant` : base;
  if (isProtected) {
    await using operator = await connect(server);
    await operator.ensurePath(`${chroot}/shop`);
    await operator.setAcl(
      chroot,
      acls.open.map((acl) => ({ ...acl, perms: 0 })),
    );
  }
  const other = await connectTo(server, { chroot });
  onTestFinished(() => other.close());
  return { server, chroot, other };
}

function connectTo(server: Dialable, { chroot, renew = false }: { chroot: string; renew?: boolean }): Promise<Session> {
  return connect(server, { sessionTimeoutMs: 30_000, backoffMs: 1, backoffMsMax: 1, renew, ...(chroot && { chroot }) });
}

/** Returns the path and the data of each node that outlasts its session. */
async function readStored(session: Session, path: string): Promise<readonly string[]> {
  const [node, names] = await session.multiRead([{ get: path }, { children: path }]);
  if (node instanceof CoordError || names instanceof CoordError || node.stat.ephemeralOwner !== 0n) return [];
  const below = await Promise.all(names.toSorted().map((name) => readStored(session, `${path}/${name}`)));
  return [`${path}=${new TextDecoder().decode(node.data)}`, ...below.flat()];
}

/** Returns false if the call has fewer requests than the position of the cut. */
async function runCut({ server, chroot, other }: Place, subject: Subject, row: Row, cut: Cut): Promise<boolean> {
  const { loss, position, ending } = cut;
  const link = new ScriptedLink(server);
  const session = await connectTo(link, { chroot, renew: ending === "expiry with renew" });
  const top = `/shop/${endings.indexOf(ending)}-${position}`;
  const scene = { session, other, path: `${top}/recipe` };
  await row.prepare?.(scene);
  const object = await subject.open(scene);
  await row.before?.(object, scene);
  const readTree = async (): Promise<readonly string[]> => {
    await session.sync().catch(() => undefined);
    await other.sync();
    return (await readStored(other, top)).filter((node) => row.isWrite === true || !node.endsWith("="));
  };
  const before = await readTree();
  const outage = Promise.withResolvers<true>();
  link.onOutage = () => outage.resolve(true);
  let count = 0;
  link.on((request) => !unawaited.test(request) && (count += 1) === position, loss);
  const stop = new AbortController();
  const limits = ending === "timeout" ? { timeoutMs } : ending === "abort" ? { signal: stop.signal } : {};
  const outcome = row.run(object, { ...scene, limits }).then(
    (result) => ({ result }),
    (error: CoordError) => ({ error }),
  );
  const isCut = await Promise.race([outage.promise, outcome.then(() => false)]);
  const requests = link.requests.join();
  link.reset();
  link.onOutage = undefined;
  // The turn lets the call queue its next attempt. If it ends instead, the request was that of a recipe's upkeep.
  const hasEnded = await Promise.race([outcome.then(() => true), nextTurn(false)]);
  if (isCut) await endOutage(hasEnded ? "reconnect" : ending, { link, session, stop });
  const ended = await outcome;
  let after = await readTree();
  // An abandoned `take` gives its item back in the background, in a few requests.
  for (let left = 20; left > 0 && after.some((node) => node.includes("-claims=")); left -= 1) after = await readTree();
  const where = `${ending} after the ${loss} number ${position} of ${requests}`;
  if ("result" in ended) expect(await row.hasEffect(ended.result, scene), `the effect, ${where}`).toBe(true);
  else {
    const { code, maybeApplied } = ended.error;
    expect(isCut ? codesAfter(ending, row) : [], where).toContain(code);
    // The claim of an item counts if it ends with its session.
    const changed = after.filter((node) => !/expiry|close/.test(ending) || !node.includes("-claims="));
    if (!maybeApplied) expect(changed, `${code} without maybeApplied, ${where}`).toEqual(before);
  }
  await session.close();
  return isCut;
}

async function endOutage(
  ending: Cut["ending"],
  { link, session, stop }: { readonly link: ScriptedLink; readonly session: Session; readonly stop: AbortController },
): Promise<void> {
  if (ending === "abort") stop.abort();
  if (ending === "abort" || ending === "timeout") await vi.advanceTimersByTimeAsync(timeoutMs + cleanupMs);
  if (ending === "close") await session.close();
  if (ending === "close" || ending.startsWith("expiry")) await link.expire();
  link.reconnect();
}

function codesAfter(ending: Cut["ending"], { mayBeLost = false }: Row): readonly string[] {
  const lost = mayBeLost ? ["connection-lost"] : [];
  if (ending === "reconnect") return lost;
  if (ending === "timeout") return [...lost, "timeout"];
  if (ending === "abort") return [...lost, "aborted"];
  return ["connection-lost", "lease-lost", ending === "close" ? "closed" : "session-expired"];
}

export function testCuts({ loss, isProtected, isSample = false }: Table): void {
  const root = isProtected ? "below a protected root" : "below an open root";
  let turn = 0;
  for (const [owner, subject] of Object.entries(callRows)) {
    for (const [method, row] of Object.entries(subject.methods)) {
      if (typeof row === "string") continue;
      turn += 1;
      const tried = isSample ? endings.filter((_, index) => index === turn % endings.length) : endings;
      test(`${owner}.${method} reports its true outcome after each ${loss}, ${root}`, async () => {
        const place = await openPlace(isProtected);
        // Recipes warn when their session ends.
        await collectWarnings(async () => {
          for (const ending of tried) {
            let position = 1;
            while (await runCut(place, subject, row, { loss, position, ending })) position += 1;
          }
        });
      });
    }
  }
}
