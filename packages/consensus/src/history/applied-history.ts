import { type Entry, unnamedClient } from "../core/entry.ts";
import type { Zxid } from "../core/zxid.ts";
import { type Addresses, beginHistory, type History, marksMax } from "./history.ts";
import { type HistoryRecord, recordOf, restatesMembers } from "./history-record.ts";

/** The history of the applied entries. It depends only on the log, and every snapshot includes it. */
export class AppliedHistory {
  readonly #addressesOfMachine: (() => Addresses) | undefined;
  /** Its `end` and `entryCount` are stale, because an ordinary entry changes only the two fields below. */
  #history: History | undefined;
  #end: Zxid = 0n;
  #entryCount = 0;

  constructor(addressesOfMachine: (() => Addresses) | undefined) {
    this.#addressesOfMachine = addressesOfMachine;
  }

  /** undefined: no applied entry has given the log an id. */
  get current(): History | undefined {
    return this.#history && { ...this.#history, end: String(this.#end), entryCount: this.#entryCount };
  }

  load(history: History | undefined): void {
    this.#history = history;
    this.#end = BigInt(history?.end ?? 0);
    this.#entryCount = history?.entryCount ?? 0;
  }

  /** Handles an entry after the state machine. Returns its record, if it has one. */
  apply(entry: Entry): HistoryRecord | undefined {
    this.#end = entry.zxid;
    this.#entryCount += 1;
    const record = recordOf(entry);
    if (record !== undefined) this.#applyRecord(record);
    else if (entry.configuration === undefined) return undefined;
    else if (entry.kind === "txn") this.#adoptChangeOfMachine();
    else if (entry.client !== unnamedClient) this.#change({ isReconfigured: true });
    if (entry.configuration !== undefined && restatesMembers(record)) this.#change({ initialAt: String(entry.zxid) });
    return record;
  }

  #applyRecord(record: HistoryRecord): void {
    const { marks = [], addresses = {}, isReconfigured = false } = this.#history ?? {};
    switch (record.kind) {
      case "start":
        this.load({ ...beginHistory(record.id, this.#end), founders: record.founders, addresses: record.addresses });
        if (record.isReconfigured) this.#adoptChangeOfMachine();
        return;
      case "recovery":
        return this.load({ ...beginHistory(record.id, this.#end), addresses });
      case "mark":
        return this.#change({ marks: [...marks.slice(1 - marksMax), [this.#entryCount, record.nonce]] });
      case "members":
        return this.#change({ addresses: record.addresses, isReconfigured: isReconfigured || record.isReconfigured });
      case "comparison":
    }
  }

  #adoptChangeOfMachine(): void {
    this.#change({ isReconfigured: true, addresses: { ...this.#history?.addresses, ...this.#addressesOfMachine?.() } });
  }

  #change(change: Partial<History>): void {
    this.#history &&= { ...this.#history, ...change };
  }
}
