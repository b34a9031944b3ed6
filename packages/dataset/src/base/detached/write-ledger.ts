// A write stores a receipt before its commit, and marks it afterwards. The output decides about a receipt that is not
// marked. Three rules say what a receipt means to a later run:
//
// 1. If its run has closed its driver, an equal append fails. All other writes run.
// 2. If its run has crashed, the nth write to the output must be the same work, and is then skipped.
// 3. If it has a key, the write with that key is skipped, whatever its work.
//
// So a run that closes frees the receipts that rules 1 and 3 do not need. The others live as long as the name, because
// a forgotten one would let its write run twice.
import { createHash, randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { createMutex } from "@tutti/stdx";
import { reportingAbort, untilAborted } from "../aborted.ts";
import { DatasetError } from "../dataset-error.ts";
import type { QueryScope } from "../queries/query-scope.ts";
import type { DetachedProgram } from "./detached-program.ts";
import { Work, type Confirmation, type DetachedWrite } from "./detached-write.ts";
import { NumberedWrites } from "./numbered-writes.ts";
import { inWrite, type Evidence, type OpenWrite, type WriteResult } from "./open-write.ts";
import { identifyInputs, supersedes, touches, type Receipt, type WriteIdentity, changedInputs } from "./receipts.ts";
import { closedError, differsError, fullError, rewrittenError, unknownError } from "./write-errors.ts";

type Entry = readonly [id: string, receipt: Receipt];

/** `deleted` keeps the id in use, so that no restart takes the job of its write again. `freed` does not. */
type Change = readonly [id: string, receipt: Receipt | "deleted" | "freed"];

interface RunningWrite {
  readonly key: string | undefined;
  readonly ended: Promise<void>;
  /** True if it has overlapped with another write to its output. */
  isConcurrent: boolean;
}

/** A write is skipped, runs, or fails unless another write of this run meets a receipt meanwhile. */
type Decision =
  | { readonly skips: Receipt }
  | { readonly id: string; readonly isCreation: boolean }
  | { readonly fails: DatasetError };

/** The rows of another write may come from a function that waits for this one. */
const othersWaitMsMax = 30_000;

/** The receipts that change together must fit into a record of the masters' log. */
const storedLengthMax = 100_000;

/** Masters keep the receipts of a name in memory, and each run reads all of them. */
const receiptsMax = 50_000;

/** The writes of one run of a detached program, and the receipts of its earlier runs. */
export class WriteLedger {
  readonly #program: DetachedProgram;
  readonly #numbered: NumberedWrites;
  readonly #decisions = createMutex();
  /** The receipts as the masters have them, by id. */
  readonly #stored: Map<string, string> = new Map();
  /** The receipts of crashed runs that this run has not met, in their order. */
  readonly #unmet: Map<string, Receipt> = new Map();
  /** The receipts of runs that have closed their drivers. */
  readonly #closed: Map<string, Receipt> = new Map();
  /** The receipts of the writes that this run has skipped or committed. */
  readonly #done: Map<string, Receipt> = new Map();
  /** The work of this run's appends. */
  readonly #appends: Set<string> = new Set();
  readonly #running: Map<DetachedWrite, RunningWrite> = new Map();

  /** The ids of the writes that this run has skipped or started. */
  readonly #taken: Set<string> = new Set();
  /** By each output of this run, the writes that have given it all its rows. undefined: it has other rows, too. */
  readonly #origins: Map<string, readonly WriteIdentity[] | undefined> = new Map();
  /** The receipts that explain why the input of a skipped write has changed. This run must meet them, too. */
  readonly #owed: Set<string> = new Set();
  /** The writes that have not looked for their receipts yet. */
  readonly #undecided: Set<Promise<void>> = new Set();
  /** A skipped write whose output this run had read before, so that it has seen other rows than an unbroken run. */
  #readTooLate: Entry | undefined;
  #isRecovered = false;
  /** True if this run could not resume the crashed one. The next run must then try that again. */
  #isStuck = false;
  #lastOrder = 0;

  constructor(program: DetachedProgram) {
    this.#program = program;
    this.#numbered = new NumberedWrites(program);
    program.name.onClose(() => this.#close());
  }

  /** Reads the receipts, and ends the commits that were interrupted. */
  async recover({ signal }: QueryScope): Promise<void> {
    if (this.#isRecovered) return;
    const stored = await untilAborted(() => this.#program.name.receipts(), signal);
    await this.#decisions.run(async () => {
      if (this.#isRecovered) return;
      for (const [id, text] of stored) if (!this.#stored.has(id)) this.#stored.set(id, text);
      const entries = [...this.#stored].flatMap(([id, text]): Entry[] => (text === "" ? [] : [[id, JSON.parse(text)]]));
      for (const [id, receipt] of entries.toSorted(([, left], [, right]) => left.order - right.order)) {
        (receipt.isClosed === true ? this.#closed : this.#unmet).set(id, receipt);
        this.#lastOrder = receipt.order;
        const { evidence, isCommitted } = receipt;
        if (isCommitted || evidence === undefined || evidence.kind === "sink") continue;
        await this.#conclude([id, receipt], await this.#program.settle({ ...receipt, evidence }, signal));
      }
      this.#isRecovered = true;
    });
  }

  /** `key`: undefined: the program has given the write none. */
  async run(write: DetachedWrite, key: string | undefined): Promise<WriteResult> {
    const others = [...this.#running].filter(([{ output }]) => output === write.output);
    for (const [, state] of others) state.isConcurrent = true;
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    this.#running.set(write, { key, ended, isConcurrent: others.length > 0 });
    try {
      // A write must see the receipt of an earlier one with its key.
      if (key !== undefined) for (const [, other] of others) if (other.key === key) await other.ended;
      return await this.#runOnce(write, key);
    } finally {
      this.#running.delete(write);
      end();
    }
  }

  async #runOnce(write: DetachedWrite, key: string | undefined): Promise<WriteResult> {
    const work = new Work();
    const index = this.#numbered.count(write);
    const { identity, decision } = await reportingAbort(() => this.#find(write, { work, key }), write.scope.signal);
    if ("skips" in decision) {
      const { result, jobNumbers } = decision.skips;
      if (work.hasRdds && write.prepare !== undefined) {
        const open = { ...this.#open(decision.skips.work, write), begin: () => Promise.resolve() };
        await inWrite({ write: open, isNested: true }, write.prepare);
      }
      (await this.#program.name.numbered())?.skip(jobNumbers);
      await write.onSkipped?.(result);
      return result;
    }
    const { id, isCreation } = decision;
    let evidence: Evidence | undefined;
    const receiptOf = (isCommitted: boolean): Receipt => {
      const { result, jobNumbers } = open;
      return {
        ...identity,
        order: (this.#lastOrder += 1),
        isCreation,
        ...(key !== undefined && { hasKey: true }),
        isConcurrent: this.#running.get(write)?.isConcurrent === true,
        evidence,
        isCommitted,
        result,
        jobNumbers,
      };
    };
    const open: OpenWrite = {
      // The files of a job are used up once a commit has begun.
      ...this.#open(this.#stored.has(id) ? randomUUID() : key === undefined ? identity.work : id, write),
      begin: async (given) => {
        evidence = given;
        await this.#store([[id, receiptOf(false)]]);
      },
    };
    const run = async (): Promise<WriteResult> =>
      (key === undefined ? await this.#numbered.findCommitted(write, { open, index }) : undefined) ??
      (await write.run());
    try {
      open.result = await inWrite({ write: open, isNested: false }, run);
    } catch (thrown) {
      if (!write.scope.changes.maybeApplied) {
        if (evidence !== undefined) await this.#store([[id, "deleted"]]).catch(() => undefined);
        this.#taken.delete(id);
      } else if (key !== undefined && evidence !== undefined) this.#unmet.set(id, receiptOf(false));
      throw thrown;
    }
    const receipt = receiptOf(true);
    this.#done.set(id, receipt);
    this.#noteOrigin(receipt);
    // The write has succeeded. Without the mark, a restart asks the output.
    await this.#store([[id, receipt]]).catch(() => undefined);
    return open.result;
  }

  #open(jobKey: string, { store, output }: DetachedWrite): Omit<OpenWrite, "begin"> {
    return { id: randomUUID(), store, output, jobKey, volatile: [], jobNumbers: [], result: { rowCount: 0 } };
  }

  async #find(write: DetachedWrite, { work, key }: { readonly work: Work; readonly key: string | undefined }) {
    const { name, contextKeys } = this.#program;
    const { output, location, kind, effect, scope } = write;
    const decided = Promise.withResolvers<void>();
    const endSearch = (): void => (this.#undecided.delete(decided.promise), decided.resolve());
    this.#undecided.add(decided.promise);
    try {
      await this.recover(scope);
      await this.#program.withoutReceipt(() => write.describe(work));
      const { hash } = name.digest([output, kind, work.parts, work.inputs.map((input) => input.name)], {
        volatile: [...contextKeys, ...work.volatile],
        substitutes: work.substitutes,
      });
      const inputs = identifyInputs(work.inputs, (input) => this.#origins.get(input));
      const identity: WriteIdentity = { output, location, kind, effect, work: hash, inputs };
      const decide = (): Promise<Decision> => this.#decisions.run(() => this.#decide(write, { identity, key }));
      let decision = await decide();
      endSearch();
      if ("fails" in decision) {
        const others = [Promise.all(this.#undecided), delay(othersWaitMsMax, undefined, { ref: false })];
        await untilAborted(() => Promise.race(others), scope.signal);
        decision = await decide();
      }
      if (!("fails" in decision)) return { identity, decision };
      this.#isStuck = true;
      throw decision.fails;
    } finally {
      endSearch();
    }
  }

  async #decide(
    write: DetachedWrite,
    { identity, key }: { readonly identity: WriteIdentity; readonly key: string | undefined },
  ): Promise<Decision> {
    const { name } = this.#program.name;
    const isMissing = (await write.exists?.()) === false;
    // A program may remove its output before it writes it again.
    if (isMissing && write.effect !== "removes") await this.#delete(this.#earlierOf(write.output));
    if (write.isAppend) this.#appends.add(identity.work);
    const keyId = key === undefined ? undefined : idOf([name, key]);
    const found =
      keyId === undefined ? await this.#findByPosition(write, identity) : await this.#findByKey(write, keyId);
    if (found !== undefined) return found;
    const [id, receipt] = this.#readTooLate ?? [...this.#unmet].find(([one]) => this.#owed.has(one)) ?? [];
    if (id !== undefined && receipt !== undefined)
      return { fails: rewrittenError({ name, id, receipt }, write.output) };
    if (keyId === undefined && write.isAppend && !isMissing) await this.#checkClosed(write, identity);
    if (this.#stored.size >= receiptsMax) throw fullError(name, receiptsMax);
    return { id: keyId ?? this.#takeId(identity), isCreation: isMissing };
  }

  /** Applies rule 1 to an append. */
  async #checkClosed(write: DetachedWrite, identity: WriteIdentity): Promise<void> {
    for (const [id, receipt] of this.#closed) {
      const { work, hasKey, evidence } = receipt;
      if (
        work !== identity.work ||
        hasKey === true ||
        evidence === undefined ||
        changedInputs(receipt, identity).length > 0
      )
        continue;
      const isReplaced = [...this.#done.values()].some((one) => isWhole(one) && supersedes(one, receipt));
      if (!isReplaced && (await write.confirm(evidence)) !== "cleared")
        throw closedError({ name: this.#program.name.name, id, receipt });
    }
  }

  /** Applies rule 2. undefined: the write comes after all those of the crashed run. */
  async #findByPosition(write: DetachedWrite, identity: WriteIdentity): Promise<Decision | undefined> {
    const { name } = this.#program.name;
    for (let next; (next = this.#nextOf(write.output))[0] !== undefined;) {
      const match = this.#findMatch(next, identity);
      const [id, receipt] = match?.entry ?? next[0];
      if (match?.excuses.length === 0 && (await this.#repeats(write, match.entry))) continue;
      // A write that has changed nothing need not be met.
      if (match === undefined && receipt.evidence === undefined) {
        this.#unmet.delete(id);
        continue;
      }
      const state = await this.#stateOf(write, [id, receipt]);
      if (state === "deleted") continue;
      if (match === undefined) return { fails: differsError({ name, id, receipt }) };
      if (state === "unknown") return { fails: unknownError({ name, id, receipt }) };
      for (const excuse of match.excuses) this.#owed.add(excuse);
      this.#meet(match.entry);
      return { skips: receipt };
    }
    return undefined;
  }

  /** Applies rule 3. undefined: no write with this key has been committed. */
  async #findByKey(write: DetachedWrite, id: string): Promise<Decision | undefined> {
    const receipt = this.#done.get(id) ?? this.#closed.get(id) ?? this.#unmet.get(id);
    if (receipt === undefined) return undefined;
    const state = receipt.isCommitted ? "committed" : await this.#stateOf(write, [id, receipt]);
    if (state === "unknown") return { fails: unknownError({ name: this.#program.name.name, id, receipt }) };
    if (state === "deleted") return undefined;
    if (this.#unmet.has(id)) this.#meet([id, receipt]);
    return { skips: receipt };
  }

  /** Returns the receipt that the next write to an output must meet, or several if their writes ran at once. */
  #nextOf(output: string): readonly Entry[] {
    const all = [...this.#unmet].filter(([, receipt]) => receipt.output === output && receipt.hasKey !== true);
    const end = all.findIndex(([, { isConcurrent }]) => isConcurrent === false);
    return end < 0 ? all : all.slice(0, Math.max(1, end));
  }

  async #close(): Promise<void> {
    if (this.#isStuck) return;
    let changes: Change[] = [];
    let length = 0;
    for (const change of this.#changesAtClose()) {
      const [id] = change;
      changes.push(change);
      length += id.length + (this.#stored.get(id)?.length ?? 0);
      if (length < storedLengthMax) continue;
      await this.#store(changes);
      [changes, length] = [[], 0];
    }
    if (changes.length > 0) await this.#store(changes);
  }

  /**
   * Frees the receipts that no later run needs, and marks the others of this run as closed. An append comes before the
   * overwrite that has replaced it, because the close may be interrupted.
   */
  #changesAtClose(): readonly Change[] {
    const wholes = [...this.#done.values()].filter(isWhole);
    const isReplaced = (receipt: Receipt): boolean => wholes.some((one) => supersedes(one, receipt));
    const isNeeded = (receipt: Receipt): boolean =>
      receipt.hasKey === true ||
      (this.#appends.has(receipt.work) && receipt.evidence !== undefined && !isReplaced(receipt));
    const deleted = [...this.#stored].filter(([id, text]) => text === "" && !this.#done.has(id));
    const replaced = [...this.#closed].filter(([, receipt]) => receipt.hasKey !== true && isReplaced(receipt));
    return [
      ...[...deleted, ...replaced].map(([id]): Change => [id, "freed"]),
      ...Array.from(this.#done, ([id, receipt]): Change => {
        return [id, isNeeded(receipt) ? { ...receipt, isCommitted: true, isClosed: true } : "freed"];
      }),
    ];
  }

  #earlierOf(output: string): readonly Entry[] {
    return [...this.#unmet, ...this.#closed].filter(([, receipt]) => receipt.output === output);
  }

  /** Returns the ids of the writes that have changed an input of a write after it was read. */
  #rewritersOf({ order }: Receipt, input: string): readonly string[] {
    return [...this.#unmet].flatMap(([id, later]) => (later.order >= order && touches(later, input) ? [id] : []));
  }

  /** Finds the first receipt of the same work. `excuses` are the later writes that have changed its inputs. */
  #findMatch(
    entries: readonly Entry[],
    identity: WriteIdentity,
  ): { readonly entry: Entry; readonly excuses: string[] } | undefined {
    let excused;
    for (const [id, receipt] of entries) {
      if (receipt.work !== identity.work) continue;
      const changed = changedInputs(receipt, identity);
      if (changed.length === 0) return { entry: [id, receipt], excuses: [] };
      const excuses = changed.map((name) => this.#rewritersOf(receipt, name));
      if (excuses.every((ids) => ids.length > 0))
        excused ??= { entry: [id, receipt] as const, excuses: excuses.flat() };
    }
    return excused;
  }

  /**
   * Deletes the receipt of an overwrite that a later one has replaced, so that the program can read its rows again.
   * Returns false if that could lose rows: those of another writer, or those of files that may be gone.
   */
  async #repeats({ effect, output, hasOnly }: DetachedWrite, [id, receipt]: Entry): Promise<boolean> {
    const later = [...this.#unmet].filter(([, one]) => one.order > receipt.order && touches(one, output));
    const [, next] = later.find(([, one]) => one.effect === "replaces" && supersedes(one, receipt)) ?? [];
    if (effect !== "replaces" || next === undefined) return false;
    const isRead = ({ files }: Receipt["inputs"][number]): boolean => receipt.inputs.some((own) => own.files === files);
    const isRepeatable = later.every(
      ([, one]) => one.output === output && one.hasKey !== true && one.inputs.every(isRead),
    );
    const ids = new Set(later.flatMap(([, { evidence }]) => (evidence?.kind === "directory" ? [evidence.id] : [])));
    if (!isRepeatable || (await hasOnly?.(ids)) !== true) return false;
    await this.#delete([[id, receipt], ...later.filter(([, one]) => one.output === output)]);
    return true;
  }

  /** Asks the output about a receipt, and deletes the receipt if its write has to run again. */
  async #stateOf(write: DetachedWrite, [id, receipt]: Entry): Promise<"committed" | "deleted" | "unknown"> {
    const { evidence, isCommitted } = receipt;
    if (evidence === undefined || (isCommitted && [...this.#unmet.values()].some((one) => supersedes(one, receipt))))
      return "committed";
    const answer = await write.confirm(evidence);
    if (isCommitted && answer === "cleared") await this.#delete(this.#earlierOf(write.output));
    // Others may have compacted the files, or the program may have removed them.
    else if (isCommitted) return answer === "absent" ? "unknown" : "committed";
    else await this.#conclude([id, receipt], answer === "unknown" && write.isIdempotent === true ? "absent" : answer);
    if (!this.#unmet.has(id)) return "deleted";
    return answer === "present" ? "committed" : "unknown";
  }

  /** Stores the outcome of an interrupted commit. */
  async #conclude([id, receipt]: Entry, answer: Confirmation): Promise<void> {
    if (answer === "unknown") return;
    if (answer !== "present") return await this.#delete([[id, receipt]]);
    await this.#store([[id, { ...receipt, isCommitted: true }]]);
    this.#unmet.set(id, { ...receipt, isCommitted: true });
  }

  #meet([id, receipt]: Entry): void {
    this.#unmet.delete(id);
    this.#taken.add(id);
    this.#done.set(id, receipt);
    this.#noteOrigin(receipt);
    const isRewrite = receipt.effect !== "adds" && receipt.evidence !== undefined && !receipt.isCreation;
    if (isRewrite && [...this.#program.reads].some((name) => touches(receipt, name)))
      this.#readTooLate ??= [id, receipt];
  }

  #noteOrigin(receipt: Receipt): void {
    const { output, effect, isCreation, evidence } = receipt;
    if (evidence === undefined) return;
    const before = this.#origins.get(output);
    for (const other of this.#origins.keys()) if (touches(receipt, other)) this.#origins.set(other, undefined);
    const earlier = effect === "replaces" || isCreation ? [] : effect === "adds" ? before : undefined;
    this.#origins.set(output, earlier && [...earlier, receipt]);
  }

  /** Two runs at once choose the same id for a write, so that the master rejects one of them. */
  #takeId({ work, inputs }: WriteIdentity): string {
    for (let count = 1; ; count += 1) {
      const id = idOf([this.#program.name.name, work, inputs, count]);
      if (this.#taken.has(id) || this.#unmet.has(id) || this.#closed.has(id)) continue;
      this.#taken.add(id);
      return id;
    }
  }

  async #delete(entries: readonly Entry[]): Promise<void> {
    if (entries.length > 0) await this.#store(entries.map(([id]) => [id, "deleted"]));
    for (const [id] of entries) for (const receipts of [this.#unmet, this.#closed]) receipts.delete(id);
  }

  async #store(entries: readonly Change[]): Promise<void> {
    const changes = entries.map(([id, receipt]) => {
      const text = receipt === "freed" ? null : receipt === "deleted" ? "" : JSON.stringify(receipt);
      return { id, expected: this.#stored.get(id), receipt: text };
    });
    await this.#program.name.store(changes).catch((thrown: unknown) => {
      throw DatasetError.from(thrown);
    });
    for (const { id, receipt } of changes) {
      if (receipt === null) this.#stored.delete(id);
      else this.#stored.set(id, receipt);
    }
  }
}

function idOf(parts: readonly unknown[]): string {
  return `w${createHash("sha256").update(JSON.stringify(parts)).digest("hex").slice(0, 16)}`;
}

/** True if a write leaves none of the earlier rows of its output. */
function isWhole({ effect }: Receipt): boolean {
  return effect === "replaces" || effect === "removes";
}
