import { isError, messageOf } from "@tutti/stdx";
import { ConsensusError } from "../consensus-error.ts";
import { formatZxid, type Zxid } from "../core/zxid.ts";
import { isPromise } from "../driver/call-machine.ts";
import type { Machine, PrepareResult } from "../driver/machine.ts";
import { crc32 } from "../log/crc32.ts";
import type { Commands, MachineDefinition } from "./define-machine.ts";
import { copyResult, Draft } from "./draft.ts";
import { decodeChunks, decodeValue, encodeChunks, encodeValue } from "./value-bytes.ts";

/** The first bytes of other data than an encoded value. */
const marks = { checksum: 0, failure: 1 } as const;
const checksumBytes = 5;
const nothing = new Uint8Array(0);

/** The errors behind the answers of failed commands. Only their messages are replicated. */
const causes = new WeakMap<Uint8Array, unknown>();

export function encodeCall(name: string, args: readonly unknown[]): Uint8Array {
  try {
    return encodeValue([name, ...args]);
  } catch (thrown) {
    throw new ConsensusError("invalid-options", `the arguments of ${name}: ${messageOf(thrown)}`, { cause: thrown });
  }
}

/** Returns the result of a command, or throws its failure. */
export function decodeAnswer(answer: Uint8Array): unknown {
  if (answer.length === 0) return undefined;
  if (answer[0] !== marks.failure) return decodeValue(answer);
  const message = decodeValue(answer.subarray(1)) as string;
  throw new ConsensusError("proposal-rejected", message, { cause: causes.get(answer) ?? new Error(message) });
}

/** Runs the commands of a definition as a `Machine`. */
export class TypedMachine<State extends object> implements Machine {
  readonly sharesBytes: boolean = true;
  readonly #commands: Commands<State>;
  readonly #initial: readonly Uint8Array[];
  #state: unknown;
  /** The checksum of the state until the first command; then null. */
  #initialChecksum: number | null = null;

  constructor({ initial, commands }: MachineDefinition<State, Commands<State>>) {
    this.#commands = commands;
    const checksum = encodeChunks(initial).reduce((crc, chunk) => crc32(chunk, crc), 0);
    this.#initial = encodeChunks([checksum, initial]);
  }

  /** Runs a query, and discards its changes. */
  query<Result>(query: (state: State) => Result): Result {
    const draft = new Draft();
    try {
      return copyResult(draft.run(this.#state, query));
    } finally {
      draft.close();
    }
  }

  /** The first transactions name the initial state, because a replica with another one would diverge silently. */
  prepare(request: Uint8Array): PrepareResult {
    if (this.#initialChecksum === null) return { txn: request };
    const head = Buffer.alloc(checksumBytes, marks.checksum);
    head.writeUInt32LE(this.#initialChecksum, 1);
    return { txn: Buffer.concat([head, request]) };
  }

  apply(position: Zxid, txn: Uint8Array): Uint8Array {
    const [name, ...args] = decodeValue(this.#callOf(txn)) as [string, ...never[]];
    const command = Object.hasOwn(this.#commands, name) ? this.#commands[name] : undefined;
    if (command === undefined) {
      const problem = `the log has the command ${name} at ${formatZxid(position)}, but this replica does not`;
      throw new ConsensusError("machine-failed", `${problem}; restart it with a machine that has this command`);
    }
    const draft = new Draft();
    let answer: Uint8Array;
    let commit: () => void;
    try {
      const result = draft.run(this.#state, (state: State) => command.call(this.#commands, state, ...args));
      if (isPromise(result)) rejectPromise(result);
      answer = result === undefined ? nothing : encodeValue(result);
      commit = draft.prepareCommit();
    } catch (thrown) {
      if (mayDiffer(thrown)) throw thrown;
      answer = Buffer.concat([Uint8Array.of(marks.failure), encodeValue(`${name} failed: ${textOf(thrown)}`)]);
      causes.set(answer, thrown);
      draft.close();
      return answer;
    }
    commit();
    draft.close();
    return answer;
  }

  snapshot(): Uint8Array[] {
    return encodeChunks([this.#initialChecksum, this.#state]);
  }

  /** With a view, commits go on while the chunks are written. */
  view(): Uint8Array[] {
    return this.snapshot();
  }

  restore(chunks: readonly Uint8Array[]): void {
    const stored = decodeChunks(chunks.length === 0 ? this.#initial : chunks);
    [this.#initialChecksum, this.#state] = stored as [number | null, State];
  }

  #callOf(txn: Uint8Array): Uint8Array {
    const own = this.#initialChecksum;
    this.#initialChecksum = null;
    if (txn[0] !== marks.checksum) return txn;
    if (own === null || own === Buffer.from(txn).readUInt32LE(1)) return txn.subarray(checksumBytes);
    const problem = "the initial state of this replica differs from the one with which the log begins";
    throw new ConsensusError("machine-failed", `${problem}; restore it, and let a command make the change`);
  }
}

function rejectPromise(result: PromiseLike<unknown>): never {
  result.then(undefined, () => undefined);
  throw new TypeError("a command must be synchronous, got a promise");
}

/** A command can throw any value, also one that has no string. */
function textOf(thrown: unknown): string {
  return isError(thrown) || typeof thrown !== "object" ? String(messageOf(thrown)) : "it threw an object";
}

/**
 * True if the error, or one of its causes, comes from the stack, memory or system of this process. A message alone does
 * not count, because it may quote an argument, and one bad value would then stop all replicas.
 */
function mayDiffer(thrown: unknown): boolean {
  const seen = new Set<unknown>();
  for (let error = thrown; isError(error) && !seen.has(error); error = error.cause) {
    seen.add(error);
    const { name, message, code, syscall } = error as NodeJS.ErrnoException;
    if (syscall !== undefined || /^(E(NOSPC|DQUOT|IO|NOMEM|[MN]FILE)|ERR_MEMORY_ALLOCATION_FAILED)$/.test(String(code)))
      return true;
    if (
      name === "RangeError" &&
      /^(Maximum call stack size|Array buffer allocation failed|Out of memory)/i.test(message)
    )
      return true;
  }
  return false;
}
