import { assert } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import { areSameMembers, changeTo, type Members } from "../core/configuration.ts";
import type { NodeId } from "../core/entry.ts";
import { type Addresses, firstMarkOf } from "../history/history.ts";
import type { HistoryKeeper } from "../history/history-keeper.ts";
import type { IdentityStore } from "../history/identity-store.ts";
import { prepareChange, problemsOfMembers, strictChange } from "./change-members.ts";
import type { MachineRunner } from "./machine/machine-runner.ts";
import type { Replica } from "./replica.ts";
import { type CallContext, waitForAnswer } from "./calls/wait-for-answer.ts";

interface ControlParts {
  readonly replica: Replica;
  readonly keeper: HistoryKeeper;
  readonly identity: IdentityStore;
  readonly runner: MachineRunner;
  readonly context: CallContext;
}

type Digest = Awaited<ReturnType<Replica["digest"]>>;

const comparisonsMax = 16;
const controls = new WeakMap<Replica, ReplicaControls>();

export function controlsOf(replica: Replica): ReplicaControls {
  const found = controls.get(replica);
  assert(found !== undefined, "the replica comes from openReplica");
  return found;
}

/** The functions of a replica that only Tutti's servers and their commands use. */
export class ReplicaControls {
  readonly #parts: ControlParts;
  readonly #comparisons = new Map<string, PromiseWithResolvers<Digest>>();

  constructor(parts: ControlParts) {
    this.#parts = parts;
    controls.set(parts.replica, this);
  }

  /** The stored addresses. Members without one have the address that the configured lists name. */
  get addresses(): Addresses {
    const { keeper, replica, identity } = this.#parts;
    return { ...keeper.records.addressesOf(replica.config()), ...identity.current.history?.addresses };
  }

  get isReconfigured(): boolean {
    const { identity, replica } = this.#parts;
    const { history, isUpgrade } = identity.current;
    // In a log of an earlier release, only a reconfiguration names the members.
    return history?.isReconfigured ?? (isUpgrade && replica.config().position > 0n);
  }

  /** See `firstMarkOf`. */
  get firstMark(): string | undefined {
    return firstMarkOf(this.#parts.identity.current.history);
  }

  /** Says for people why calls wait. undefined: there is no visible reason. */
  explainWait(): string | undefined {
    return this.#parts.context.explain();
  }

  /** The linked members that are not rejected. */
  get admitted(): readonly NodeId[] {
    return this.#parts.keeper.gate.admitted;
  }

  /** Logs a change of members and addresses, if the members are still `from`. Does not wait for its commit. */
  changeMembers(change: { from: Members; members: Members; addresses: Addresses }, timeoutMs: number): Promise<void> {
    const { keeper, context, runner } = this.#parts;
    const { from, members } = change;
    const problems = problemsOfMembers(members, Number.MAX_SAFE_INTEGER);
    if (problems.length > 0) throw new ConsensusError("invalid-options", problems.join("; "));
    this.#checkLeads();
    if (runner.history.current === undefined)
      throw new ConsensusError(
        "proposal-rejected",
        "the ensemble has no history id yet; upgrade and start all its members",
      );
    return waitForAnswer<void>(
      context,
      { timeoutMs, maybeApplied: true },
      {
        end: () => undefined,
        begin: ({ resolve, reject }) =>
          keeper.records.log((view) => {
            const isChanging = view.isChanging || !areSameMembers(view.configuration, from);
            const prepared = prepareChange(members, { ...view, isChanging }, strictChange);
            if (prepared.kind === "reject") {
              reject(new ConsensusError("proposal-rejected", new TextDecoder().decode(prepared.payload)));
              return undefined;
            }
            resolve();
            const addresses = { ...keeper.records.addressesOf(members), ...change.addresses };
            const configuration = changeTo(view.configuration, members);
            return { record: { kind: "members", addresses, isReconfigured: true }, configuration };
          }),
      },
    );
  }

  /** Lets this replica compute its digest when it applies the comparison with this nonce. */
  expectComparison(nonce: string): void {
    const digest = Promise.withResolvers<Digest>();
    // `digestOf` reports the error, if it is called.
    digest.promise.catch(() => undefined);
    this.#comparisons.set(nonce, digest);
    for (const old of [...this.#comparisons.keys()].slice(0, -comparisonsMax)) this.#comparisons.delete(old);
  }

  logComparison(nonce: string): void {
    this.#checkLeads();
    this.#parts.keeper.records.log(() => ({ record: { kind: "comparison", nonce } }));
  }

  onComparison(nonce: string): void {
    this.#comparisons.get(nonce)?.resolve(this.#parts.runner.digest());
  }

  async digestOf(nonce: string): Promise<Digest> {
    const digest = this.#comparisons.get(nonce);
    if (digest === undefined) throw new ConsensusError("canceled", "the member has restarted during the comparison");
    return digest.promise;
  }

  #checkLeads(): void {
    const { id, leader } = this.#parts.replica.status();
    if (leader !== id) throw new ConsensusError("proposal-lost", `member ${id} has lost the leadership; try again`);
  }
}
