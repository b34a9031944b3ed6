import type { Resolved, ResolvedCall } from "../nodes/resolved-plan.ts";
import { call, literalValue, type Term } from "./term.ts";

const digits = "^([0-9a-f]{8})([0-9a-f]{4})[0-9a-f]([0-9a-f]{3})[0-9a-f]([0-9a-f]{3})";
const version4 = "$1-$2-4$3-a$4-";

/**
 * Derives a version 4 UUID from `rand`, so that the planner and streams treat it as they treat other random values. A
 * repeated batch of a stream must get the same ids in every release, so this form cannot change.
 */
export function uuid(): Term {
  const random = call("concat_ws", " ", ...Array.from({ length: 3 }, () => call("rand")));
  return call("regexp_replace", call("md5", random), digits, version4);
}

/** True for the expression that {@link uuid} builds. */
export function isUuid(one: Resolved): one is ResolvedCall {
  if (one.kind !== "call" || one.name !== "regexp_replace") return false;
  return literalValue(one.args[1]) === digits && literalValue(one.args[2]) === version4;
}

/** SQL for a version 4 UUID with 122 bits from two hashes of the arguments. */
export const keyedUuidSql: string = `((${[
  "((hash(hash('h', $*)) & 18446744073709490175::UBIGINT) | 16384::UBIGINT)::UHUGEINT << 64::UHUGEINT",
  "((hash(hash('l', $*)) >> 2) | 9223372036854775808::UBIGINT)::UHUGEINT",
].join(") | (")}))::UUID::VARCHAR`;
