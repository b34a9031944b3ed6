import type { Members } from "../core/configuration.ts";
import type { NodeId } from "../core/entry.ts";
import type { Addresses } from "../history/history.ts";

/** The state of one running server. Positions are decimal strings. */
export interface ServerReport {
  readonly id: NodeId;
  readonly role: string;
  readonly leader: NodeId | undefined;
  readonly epoch: number;
  readonly voting: boolean;
  readonly logged: string;
  readonly applied: string;
  readonly historyId: string | undefined;
  readonly members: Members;
  /** True until the last change of members is complete and applied. */
  readonly isChanging: boolean;
  readonly addresses: Addresses;
  /** True if lists no longer change the members. */
  readonly isReconfigured?: boolean;
  /** On the leader: the servers that follow it without a vote. */
  readonly withoutVote?: readonly NodeId[];
  /** undefined: the server is healthy. */
  readonly problem: string | undefined;
}

/** The requests of the commands. Each has a link of its own, with one JSON frame in each direction. */
export interface OperatorRequests {
  report(request: object): ServerReport;
  changeMembers(request: { from: Members; members: Members; addresses: Addresses }): Promise<void>;
  moveLeader(request: { to: NodeId | undefined }): Promise<{ readonly leader: NodeId }>;
  expectComparison(request: { nonce: string }): void;
  logComparison(request: { nonce: string }): void;
  digest(request: { nonce: string }): Promise<{ readonly position: string; readonly digest: string }>;
}

export interface OperatorResponse {
  readonly result?: unknown;
  readonly error?: string;
}
