import type { LinkProblem, Replica } from "@tutti/consensus";
import type { ServerRoster } from "@tutti/consensus/internal";
import type { ServerSpec } from "../../core/tree/ensemble-config.ts";

const newHint =
  ". This server has no data: a new ensemble waits for all its voting servers, so start them together " +
  "(with startMember, bootstrap: true lets a quorum start)";
const recoverHint = ". If a quorum has lost its data for good, see tutti-coord recover --help";
const cutOffHint = ". This server has no link to the leader that other servers follow; clients can use those servers";
const electionHint = ". A quorum is connected, and an election is in progress";
const dataHint = `. All are connected: if only some have data, those without it get no vote${recoverHint}`;

/** Describes, for people, why a server has no leader. */
export class WaitReport {
  readonly #roster: ServerRoster<ServerSpec>;
  readonly #problems = new Map<number, string>();

  constructor(roster: ServerRoster<ServerSpec>) {
    this.#roster = roster;
  }

  failed({ peer, message }: LinkProblem): void {
    if (peer !== undefined) this.#problems.set(peer, message);
  }

  /** Says for whom the server waits and why, in one line. */
  explain(replica: Replica): string {
    const {
      id: ownId,
      role,
      isRemoved,
      acceptedEpoch,
      voting,
      logged,
      durable,
      rejections,
      damagedMembers,
      reach,
    } = replica.status();
    if (isRemoved)
      return `no leader: this server was removed from the ensemble; stop it, or ${this.#roster.isReconfigured() ? 'run "members add"' : "restart it and list it again"}`;
    if (role === "leading") return "no leader: this server is elected, and waits for a quorum to catch up";
    if (role !== "looking") return "not serving yet: this server is catching up with the leader";
    const { voters, observers } = replica.config();
    const linked = this.#roster.admitted();
    const others = [...voters, ...observers].filter((id) => id !== ownId);
    const parts = others.map((id) => {
      if (linked.includes(id)) return `server ${id} is connected`;
      const spec = this.#roster.current(id);
      const place = spec === undefined ? "" : ` at ${spec.host}:${spec.port}`;
      const absent = `server ${id}${place} is not connected (${this.#problems.get(id) ?? "no response yet"})`;
      return rejections.find((rejection) => rejection.id === id)?.reason ?? absent;
    });
    if (damagedMembers !== undefined) parts.push(damagedMembers);
    let hint = acceptedEpoch === 0 && !voting ? newHint : recoverHint;
    if (durable < logged) hint = ". This server waits for its disk";
    else if (rejections.length > 0) hint = "";
    else if (reach === "followers") hint = cutOffHint;
    else if (reach === "quorum") hint = hint === newHint ? newHint : electionHint;
    else if (others.every((id) => linked.includes(id))) hint = dataHint;
    const quorum = `${Math.floor(voters.length / 2) + 1} of ${voters.length}`;
    return `no leader: ${quorum} voting servers must agree. ${parts.join("; ")}${hint}`;
  }
}
