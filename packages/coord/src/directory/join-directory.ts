import type { Socket } from "node:net";
import { join } from "node:path";
import { clearInterval, setInterval } from "node:timers";
import { warnLate } from "@tutti/stdx";
import type { ResolvedConnectOptions } from "../client/connect-options.ts";
import { realClock } from "../client/real-timers.ts";
import { batchWrites } from "../client/socket-channel.ts";
import type { WireTarget } from "../client/wire-session.ts";
import { CoordError } from "../coord-error.ts";
import type { ByteChannel } from "../ports/byte-channel.ts";
import type { Logger } from "../ports/logger.ts";
import { protocolVersion } from "./host-claim.ts";
import { HostFinder } from "./host-finder.ts";
import { isSameRealm, listMembers, type Member, openMember } from "./member.ts";
import { storageErrorOf } from "./start-host.ts";
import { openTreeFolder } from "./tree-folder.ts";

/** The client pings once in each period. After this many periods without a response, it warns. */
const silence = { periodMs: 1000, periodsMax: 3 };

/** Makes this thread a member of a shared directory, and returns the way to its host. */
export async function joinDirectory(directory: string, { unref, logger }: ResolvedConnectOptions): Promise<WireTarget> {
  const { folder, member } = await enter(directory).catch((thrown: unknown) => {
    throw storageErrorOf(directory, thrown);
  });
  member.keepProcess(!unref);
  let callCount = 0;
  const onSettled = (): void => member.keepProcess((callCount -= 1) > 0);
  const onCall = (call: Promise<unknown>): void => {
    callCount += 1;
    member.keepProcess(true);
    call.then(onSettled, onSettled);
  };
  const finder = new HostFinder(folder, member.id);
  const leave = async (): Promise<void> => {
    // The claim of a member without a socket is free for others, so the thread must end first.
    await finder.close();
    member.close();
  };
  return {
    chroot: "",
    hostCount: 1,
    clock: realClock,
    nameOf: () => finder.hostName,
    dial: () => createHostChannel({ folder, finder, unref, logger }),
    directory: {
      protocolVersion,
      password: Buffer.from(member.id, "hex"),
      pingMs: silence.periodMs,
      leave,
      ...(unref && { onCall }),
    },
  };
}

/** Each member publishes its socket before it looks for others. So of two members in different realms, at least the later one is rejected. */
async function enter(directory: string): Promise<{ readonly folder: string; readonly member: Member }> {
  const folder = await openTreeFolder(directory);
  const member = await openMember(folder).catch((cause: NodeJS.ErrnoException) => {
    if (cause.syscall !== "listen") throw cause;
    throw new Error(`${cause.message}; the directory must be writable, on a file system with Unix sockets`, { cause });
  });
  const strangers = listMembers(folder).filter((id) => !isSameRealm(id, member.id));
  if (strangers.length === 0) return { folder, member };
  member.close();
  const problem = `${directory} may be in use on another machine, or through another mount, so its locks would not exclude that process`;
  const remedy = "use a directory on a local disk, or start a server and connect by its address";
  const files = strangers.map((id) => join(folder, id)).join(" ");
  throw new CoordError("storage-foreign", `${problem}: ${remedy}. If all those processes have ended, remove ${files}`);
}

interface ChannelParts {
  readonly folder: string;
  readonly finder: HostFinder;
  readonly unref: boolean;
  readonly logger: Logger | undefined;
}

/** Creates a connection to the current host. It warns if the host is silent, but never gives up. */
function createHostChannel({ folder, finder, unref, logger }: ChannelParts): ByteChannel {
  const ended = new AbortController();
  let socket: Socket | undefined;
  let send: ByteChannel["send"] | undefined;
  // Periods are counted instead of time, because a pause of this process says nothing about the host.
  let silentPeriods = 0;
  const timer = setInterval(() => {
    // A stopped host would not notice that the directory was removed. The next attempt to connect reports it.
    if (!finder.isMember) socket?.destroy();
    if ((silentPeriods += 1) !== silence.periodsMax) return;
    const remedy = "calls wait until it continues or ends; if it is stopped, as by Ctrl-Z, continue it or kill it";
    warnLate("TUTTI_OPERATION", `${finder.hostName} does not respond: ${remedy}`, logger);
  }, silence.periodMs).unref();
  const end = (): void => {
    clearInterval(timer);
    ended.abort();
    socket?.destroy();
  };
  return {
    open: (listener) => {
      const closed = (cause: Error | undefined): void => (end(), listener.closed(cause));
      const opened = (found: Socket | undefined): void => {
        socket = found;
        if (found === undefined || ended.signal.aborted) return closed(undefined);
        if (unref) found.unref();
        send = batchWrites(found);
        found.on("data", (chunk: Uint8Array) => ((silentPeriods = 0), listener.bytes(chunk)));
        found.on("close", () => closed(new CoordError("connection-lost", `${finder.hostName} has ended`)));
        listener.opened();
      };
      finder.connect(ended.signal).then(opened, (thrown: unknown) => closed(storageErrorOf(folder, thrown)));
    },
    send: (bytes) => send?.(bytes),
    close: end,
    destroy: end,
  };
}
