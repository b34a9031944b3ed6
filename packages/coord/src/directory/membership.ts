import { existsSync } from "node:fs";
import type { Socket } from "node:net";
import { dirname, join } from "node:path";
import { sharesRealmWithHost } from "@tutti/link/sockets";
import { pause, warnLate } from "@tutti/stdx";
import type { ResolvedConnectOptions } from "../client/connection/connect-options.ts";
import { CoordError } from "../coord-error.ts";
import { HostFinder } from "./host-finder.ts";
import { isSameRealm, listMembers, type Member, openMember } from "./member.ts";
import { openTreeFolder, removalMsMax, removedErrorOf, treeFolderOf } from "./tree-folder.ts";
import { WorkMarks } from "./work-marks.ts";

/** Another program may remove the folder while a member enters it. */
const attemptsMax = 3;

/** A member with all that it has in one folder. */
interface Seat {
  readonly member: Member;
  readonly finder: HostFinder;
  readonly marks: WorkMarks;
}

/** The place of a session in a shared directory. At a renewal, it moves to a new folder if the old one is removed. */
export class Membership {
  readonly folder: string;
  readonly #directory: string;
  readonly #options: ResolvedConnectOptions;
  #seat: Seat;
  #isProcessKept = false;
  #needsSeat = false;
  #hasLeft = false;
  #moving: Promise<void> | undefined;

  private constructor(directory: string, options: ResolvedConnectOptions, seat: Seat) {
    this.folder = treeFolderOf(directory);
    this.#directory = directory;
    this.#options = options;
    this.#seat = seat;
  }

  /** `onWatcher` runs whenever another member looks whether this one lives. */
  static async open(directory: string, options: ResolvedConnectOptions, onWatcher: () => void): Promise<Membership> {
    const membership = new Membership(directory, options, await enter(directory, onWatcher));
    if (sharesRealmWithHost(membership.folder)) {
      const problem = `${directory} is on a 9p mount, so its locks exclude only the processes of this virtual machine`;
      const remedy = "if the host or another guest uses it, too, start a server and connect by its address";
      warnLate("TUTTI_OPERATION", `${problem}; ${remedy}`, options.logger);
    }
    return membership;
  }

  get seat(): Seat {
    return this.#seat;
  }

  keepProcess(isKept: boolean): void {
    this.#isProcessKept = isKept;
    this.#seat.member.keepProcess(isKept);
  }

  /** See `DirectoryLink`. */
  startsOver(): boolean {
    if (this.#needsSeat || this.#seat.finder.isMember) return false;
    this.#needsSeat = true;
    // The session may never connect again, so nothing of the old seat may keep the process alive.
    this.#seat.member.keepProcess(false);
    void this.#seat.finder.close();
    return true;
  }

  /** Connects to the host. undefined: the signal has aborted. */
  async connect(signal: AbortSignal): Promise<Socket | undefined> {
    if (this.#needsSeat) await (this.#moving ??= this.#move().finally(() => (this.#moving = undefined)));
    this.#seat.marks.forgetListed();
    return this.#seat.finder.connect(signal);
  }

  async leave(): Promise<void> {
    this.#hasLeft = true;
    await this.#moving?.catch(() => undefined);
    await vacate(this.#seat);
  }

  async #move(): Promise<void> {
    const last = this.#seat;
    await last.finder.close();
    await pause(removalMsMax);
    if (this.#hasLeft || !existsSync(dirname(this.#directory))) throw removedErrorOf(this.folder);
    this.#seat = await enter(this.#directory);
    this.#needsSeat = false;
    this.keepProcess(this.#isProcessKept);
    await vacate(last);
    const problem = `${this.folder} was removed or replaced while it was in use, so a new session begins`;
    const effect = "The nodes of a removed directory are gone, and its fencing tokens start again";
    warnLate("TUTTI_OPERATION", `${problem}. ${effect}`, this.#options.logger);
  }
}

async function vacate({ member, finder, marks }: Seat): Promise<void> {
  // The claim of a member without a socket is free for others, so the thread must end first.
  await finder.close();
  member.keepProcess(false);
  // If only the member's file was removed, the host still watches its socket, and must not free the locks of running
  // functions.
  marks.whenIdle(() => member.close());
}

async function enter(directory: string, onWatcher?: () => void): Promise<Seat> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await takeSeat(directory, onWatcher);
    } catch (thrown) {
      const { code, syscall, message } = thrown as NodeJS.ErrnoException;
      // libuv reports a missing folder of a socket as EACCES.
      const isRemoved = code === "ENOENT" || (syscall === "listen" && code === "EACCES");
      if (isRemoved && attempt < attemptsMax) await pause(removalMsMax);
      else if (syscall !== "listen") throw thrown;
      else
        throw new Error(`${message}; the directory must be writable, on a file system with Unix sockets`, {
          cause: thrown,
        });
    }
  }
}

/**
 * Each member publishes its socket before it looks for others. So of two members in different realms, at least the
 * later one is rejected.
 */
async function takeSeat(directory: string, onWatcher: (() => void) | undefined): Promise<Seat> {
  const folder = await openTreeFolder(directory);
  const watched: { finder?: HostFinder } = {};
  const member = await openMember(folder, "", () => {
    onWatcher?.();
    watched.finder?.wake();
  });
  const finder = new HostFinder(folder, member.id);
  watched.finder = finder;
  try {
    const strangers = listMembers(folder).filter((id) => !isSameRealm(id, member.id));
    if (strangers.length === 0) return { member, finder, marks: new WorkMarks(folder) };
    const problem = `${directory} may be in use on another machine, or through another mount, so its locks would not exclude that process`;
    const remedy = "use a directory on a local disk, or start a server and connect by its address";
    const files = strangers.map((id) => join(folder, id)).join(" ");
    throw new CoordError(
      "storage-foreign",
      `${problem}: ${remedy}. If all those processes have ended, remove ${files}`,
    );
  } catch (thrown) {
    member.close();
    throw thrown;
  }
}
