import { changeTo, type Configuration, type Members, membersOf } from "../core/configuration.ts";
import type { MembershipView, Prepared } from "../core/replica-core.ts";
import type { Zxid } from "../core/zxid.ts";
import { encodeJson } from "../wire/json-bytes.ts";
import type { AppliedHistory } from "./applied-history.ts";
import type { Addresses } from "./history.ts";
import type { HistoryRecord } from "./history-record.ts";
import type { IdentityStore } from "./identity-store.ts";
import { agreedAddresses, type Listings, requestedMembers, stepTowards } from "./listed-members.ts";

export interface RecordWriterParts {
  readonly identity: IdentityStore;
  readonly applied: AppliedHistory;
  readonly listings: () => Listings;
  readonly drawToken: () => string;
  /** Passes an unnamed request to the leading core. */
  readonly submit: (payload: Uint8Array) => void;
}

interface Draft {
  readonly record: HistoryRecord;
  readonly configuration?: Configuration;
}

/** Runs when a record gets its position. undefined: nothing is logged. */
type Drafter = (view: MembershipView, position: Zxid) => Draft | undefined;

/** Logs the records of a leader: the start of the history or a mark, and the changes that configured lists request. */
export class RecordWriter {
  readonly #parts: RecordWriterParts;
  /** A leader's own requests reach `prepare` without a copy, so their payload identifies them. */
  readonly #drafters = new WeakMap<Uint8Array, Drafter>();
  #isMarked = false;
  #isReviewing = false;
  #wasRequested = false;
  /** Position of this leader's last record. */
  #last: Zxid = 0n;
  /** Position of this leader's entry that stores the initial members. */
  #restated: Zxid | undefined;

  constructor(parts: RecordWriterParts) {
    this.#parts = parts;
  }

  /** Call it when this member is established as the leader. */
  beginTerm(): void {
    this.#isMarked = this.#isReviewing = this.#wasRequested = false;
    this.#last = 0n;
    this.review();
  }

  endTerm(): void {
    this.#restated = undefined;
  }

  /** Logs the next record that is due. Call it regularly on an established leader. */
  review(): void {
    if (this.#isReviewing) return;
    this.#isReviewing = true;
    this.log((view, position) => {
      this.#isReviewing = false;
      return this.#isMarked ? this.#draftMembers(view) : this.#draftMark(view, position);
    });
  }

  /** Queues a record on an established leader. It is dropped if the leadership ends first. */
  log(drafter: Drafter): void {
    const payload = new Uint8Array(0);
    this.#drafters.set(payload, drafter);
    this.#parts.submit(payload);
  }

  /** undefined if the payload does not come from `log`. */
  prepare(payload: Uint8Array, view: MembershipView, position: Zxid): Prepared | undefined {
    const drafter = payload.length === 0 ? this.#drafters.get(payload) : undefined;
    if (drafter === undefined) return undefined;
    const draft = drafter(view, position);
    if (draft === undefined) return { kind: "known" };
    this.#last = position;
    const { record, ...change } = draft;
    return { kind: "config", payload: encodeJson(record), ...change };
  }

  /** The entry that stores the initial members changes no quorum, so a change need not wait for its commit. */
  correct(view: MembershipView): MembershipView {
    return view.isChanging && view.configuration.position === this.#restated ? { ...view, isChanging: false } : view;
  }

  /** Returns the stored addresses of these members, completed or corrected by the configured lists. */
  addressesOf(members: Members): Addresses {
    const { addresses = {}, isReconfigured = false } = this.#parts.identity.current.history ?? {};
    const agreed = agreedAddresses([...members.voters, ...members.observers], addresses, this.#parts.listings());
    if (!isReconfigured) return agreed;
    return Object.fromEntries(Object.entries(agreed).map(([id, address]) => [id, addresses[id] ?? address]));
  }

  #draftMark({ configuration }: MembershipView, position: Zxid): Draft | undefined {
    const { identity, applied, listings, drawToken } = this.#parts;
    const { history, tokens: founders, isUpgrade, wasStandalone = false } = identity.current;
    const isLogged = configuration.position > 0n;
    let record: HistoryRecord = { kind: "mark", nonce: drawToken() };
    if (applied.current === undefined) {
      const greeted = listings();
      const isReconfigured = isLogged && !wasStandalone;
      // A member that the lists remove may be lost for good, so the upgrade does not wait for it.
      const wanted = (isReconfigured ? undefined : requestedMembers(configuration, greeted)) ?? configuration;
      const staying = membersOf({ outgoing: undefined, ...wanted });
      if (isUpgrade && [...membersOf(configuration)].some((id) => staying.has(id) && !greeted.has(id)))
        return undefined;
      const addresses = this.addressesOf(configuration);
      record = { kind: "start", id: history?.id ?? record.nonce, founders, isReconfigured, addresses };
    }
    this.#isMarked = true;
    if (isLogged) return { record };
    this.#restated = position;
    return { record, configuration: changeTo(configuration, configuration) };
  }

  #draftMembers(view: MembershipView): Draft | undefined {
    const { configuration } = view;
    const history = this.#parts.applied.current;
    if (history === undefined || view.isChanging) return undefined;
    // An entry that is not applied yet may be an explicit change, which no list may undo.
    if (BigInt(history.end) < configuration.position || BigInt(history.end) < this.#last) return undefined;
    const wanted = history.isReconfigured ? undefined : requestedMembers(configuration, this.#parts.listings());
    // Wait for one more review, so that a program that starts members and adds them itself comes first.
    const next = wanted !== undefined && this.#wasRequested ? stepTowards(configuration, wanted) : undefined;
    this.#wasRequested = wanted !== undefined;
    const isPossible = next !== undefined && view.hasQuorumInStep(next.voters);
    const addresses = this.addressesOf(isPossible ? next : configuration);
    const record: HistoryRecord = { kind: "members", addresses, isReconfigured: false };
    if (isPossible) return { record, configuration: changeTo(configuration, next) };
    return Object.entries(addresses).every(([id, address]) => history.addresses[id] === address)
      ? undefined
      : { record };
  }
}
