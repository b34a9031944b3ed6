import { copyBytes, isError, messageOf, showValue } from "@tutti/stdx";
import { ConsensusError } from "../../consensus-error.ts";
import type { Entry } from "../../core/entry.ts";
import { formatZxid, type Zxid } from "../../core/zxid.ts";
import type { AsyncMachine, Machine, PrepareContext, PrepareResult } from "./machine.ts";

/** Result of `apply`: the answer, or the error if the state did not change. */
export type Applied = { readonly answer: Uint8Array } | { readonly thrown: unknown };

/**
 * Lets the state machine prepare a request.
 *
 * If it throws and keeps no prepared state, the request is rejected with the message of the error. The rejection is an
 * entry of the log, so all replicas see the same one. Any other error is passed on and stops the replica.
 */
export function prepareOn(machine: AsyncMachine, request: Uint8Array, context: PrepareContext): PrepareResult {
  if (machine.prepare === undefined) return { txn: request };
  let prepared: PrepareResult;
  try {
    prepared = machine.prepare(request, context);
  } catch (thrown) {
    const keepsNothing = machine.throwsUnchanged === true || machine.leadershipLost === undefined;
    if (!keepsNothing || isOfProcess(thrown)) throw thrown;
    return { reject: new TextEncoder().encode(messageOf(thrown)) };
  }
  const { txn, reject } = (prepared ?? {}) as { readonly txn?: unknown; readonly reject?: unknown };
  if (reject instanceof Uint8Array) return { reject: ownBytes(machine, reject) };
  if (txn instanceof Uint8Array) return machine.sharesBytes === true ? prepared : { ...prepared, txn: copyBytes(txn) };
  const got = isPromise(prepared) ? "a promise" : showValue(prepared);
  throw new ConsensusError(
    "machine-failed",
    `prepare must return { txn } or { reject } with a Uint8Array at once, got ${got}`,
  );
}

/** Returns bytes that the other side of the boundary between replica and machine cannot change. */
export function ownBytes({ sharesBytes }: Pick<Machine, "sharesBytes">, bytes: Uint8Array): Uint8Array {
  return sharesBytes === true ? bytes : copyBytes(bytes);
}

export function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === "function";
}

/**
 * Lets the state machine apply a transaction. An error counts as a result only if the machine declares that all
 * replicas throw it alike. Any other error stops the replica.
 */
export function applyOn(
  machine: AsyncMachine,
  { zxid, payload }: Pick<Entry, "zxid" | "payload">,
): Applied | Promise<Applied> {
  try {
    const answer = machine.apply(zxid, ownBytes(machine, payload));
    if (!isPromise(answer)) return answered(machine, answer);
    return Promise.resolve(answer).then(
      (later) => answered(machine, later),
      (thrown: unknown) => failed(machine, zxid, thrown),
    );
  } catch (thrown) {
    return failed(machine, zxid, thrown);
  }
}

const nothing = new Uint8Array(0);

function answered(machine: AsyncMachine, answer: Uint8Array | undefined): Applied {
  if (answer instanceof Uint8Array) return { answer: ownBytes(machine, answer) };
  // The transaction is applied, so another value fails only its call: see `resultOf`.
  return { answer: answer === undefined ? nothing : answer };
}

function failed(machine: AsyncMachine, zxid: Zxid, thrown: unknown): Applied {
  if (machine.throwsUnchanged === true && !isOfProcess(thrown)) return { thrown };
  if (thrown instanceof ConsensusError) throw thrown;
  const advice = "it stops every replica on which apply throws, until the machine is fixed";
  const message = `apply threw at ${formatZxid(zxid)}: ${messageOf(thrown)}; the transaction is in the log, and ${advice}`;
  throw new ConsensusError("machine-failed", message, { cause: thrown });
}

/** True for errors that depend on the memory or stack of this process. Other replicas may not have them. */
function isOfProcess(thrown: unknown): boolean {
  return isError(thrown) && /call stack size|allocation failed|out of memory/i.test(thrown.message);
}
