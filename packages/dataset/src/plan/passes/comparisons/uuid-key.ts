// Strings that have Cassandra's order of UUIDs. Its source has that order in `UUIDType` and `AbstractTimeUUIDType`.
import { DatasetError } from "../../../base/dataset-error.ts";
import { shorten } from "../../../base/shorten.ts";
import { resolveTerm } from "../../functions/calls/resolve-call.ts";
import { call, mapElements, when, type Term } from "../../functions/term.ts";
import type { Resolved } from "../../nodes/resolved-plan.ts";
import type { StringComparison } from "../../types/data-type.ts";

/** Returns the key of a UUID. The query fails for another string, which has no place in the order. */
export function uuidKey(value: Resolved, comparison: StringComparison): Resolved {
  const isOfTime = comparison === "timeuuid";
  const form = `^[0-9a-f]{8}-[0-9a-f]{4}-${isOfTime ? "1" : "[0-9a-f]"}[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$`;
  const rule = `a value that is ordered with a ${comparison} column must be a ${comparison}; to order strings, use lower(column). Got `;
  if (value.kind === "literal" && typeof value.value === "string" && !new RegExp(form, "i").test(value.value))
    throw new DatasetError("invalid-value", rule + shorten(value.value));
  const keyOf = (uuid: Term): Term =>
    when(
      call("rlike", uuid, form),
      isOfTime ? timeKey(uuid) : versionKey(uuid),
      call("isnotnull", uuid),
      call("raise_error", call("concat", rule, uuid)),
    );
  const lowered = call("lower", value);
  if (value.kind === "column" || value.kind === "literal") return resolveTerm(keyOf(lowered));
  // The key uses its value many times, and that may be a subquery.
  return resolveTerm(call("get", mapElements(call("array", lowered), "tutti_uuid", keyOf), 0));
}

/** Returns the digits of the time, from the highest. The version is the first of them. */
function timeDigits(uuid: Term): Term {
  return call("concat", call("substr", uuid, 15, 4), call("substr", uuid, 10, 4), call("substr", uuid, 1, 8));
}

/** The version decides first. Then version 1 goes by its time, and all others go by their bytes. */
function versionKey(uuid: Term): Term {
  const version = call("substr", uuid, 15, 1);
  return call("concat", when(call("eq", version, "1"), timeDigits(uuid), version), uuid);
}

/** After the time, a `timeuuid` goes by its last eight bytes, each with a sign. */
function timeKey(uuid: Term): Term {
  const bytes = [20, 22, 25, 27, 29, 31, 33, 35].flatMap((at) => [
    call("translate", call("substr", uuid, at, 1), "0123456789abcdef", "89abcdef01234567"),
    call("substr", uuid, at + 1, 1),
  ]);
  return call("concat", timeDigits(uuid), ...bytes);
}
