import { rmSync } from "node:fs";
import { join } from "node:path";
import { isSameRealm, listMembers, type Member, openMember, watchMember } from "../directory/member.ts";
import type { Pipeline } from "../pipeline/pipeline.ts";

/** Consensus ignores files whose names begin with `owner-`. */
const prefix = "owner-sessions-";

/**
 * The owners of the sessions that were connected in process to a standalone server.
 *
 * Each start gives stored sessions a whole timeout, so short commands would never see the session of a killed one expire. Such a
 * session has the id of a `Member` as its password. The next start ends it if that member is proved dead.
 */
export class SessionOwners {
  readonly #directory: string;
  #own: Member | undefined;
  #dead: readonly string[] = [];
  #pipeline: Pipeline | undefined;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The password for sessions of this thread. undefined: the file system has no sockets, so they end only by their timeout. */
  get password(): Uint8Array | undefined {
    return this.#own && Buffer.from(this.#own.id, "hex");
  }

  /** Call it at each start, when the directory is locked. */
  async open(pipeline: Pipeline): Promise<void> {
    this.#pipeline = pipeline;
    const own = (this.#own ??= await openMember(this.#directory, prefix).catch(() => undefined));
    if (own === undefined) return;
    const others = listMembers(this.#directory, prefix).filter((id) => id !== own.id && isSameRealm(id, own.id));
    const watches = others.map((id) => watchMember(this.#directory, prefix + id, () => undefined));
    const verdicts = await Promise.all(watches.map(({ hasEnded }) => hasEnded));
    for (const watch of watches) watch.stop();
    this.#dead = others.filter((_, index) => verdicts[index]);
  }

  /** Ends the sessions of dead owners. Call it when the server leads. */
  endDeadSessions(): void {
    this.#removeUnused();
    for (const id of this.#dead) this.#pipeline?.endSessionsOf(Buffer.from(id, "hex"));
  }

  /** The socket stays open if it has sessions, because their clients may still trust their leases. */
  close(): void {
    this.#removeUnused();
    if (this.#own !== undefined && !this.#hasSessions(this.#own.id)) this.#own.close();
  }

  #hasSessions(id: string): boolean {
    return (this.#pipeline?.sessionsOf(Buffer.from(id, "hex")).length ?? 0) > 0;
  }

  #removeUnused(): void {
    try {
      for (const id of this.#dead)
        if (!this.#hasSessions(id)) rmSync(join(this.#directory, prefix + id), { force: true });
    } catch {
      // The next start removes them.
    }
  }
}
