import { fieldValue } from "../base/values/field-value.ts";
import { fieldsOf, isMoment, isNumeric, partTypesOf, type DataType } from "../plan/types/data-type.ts";
import { createTimestamp, dateOfDays, orNull, plainDate, safeNumber } from "./values.ts";

export type Convert = (value: unknown) => unknown;

export const unchanged: Convert = (value) => value;

interface Conversions {
  readonly scalar: (type: DataType) => Convert;
}

/** Returns a function that converts the scalars of a value at any depth. NULL stays. */
export function mapScalars(type: DataType, conversions: Conversions): Convert {
  const { kind } = type;
  const { scalar } = conversions;
  if (kind !== "array" && kind !== "map" && kind !== "struct")
    return scalar(type) === unchanged ? unchanged : orNull(scalar(type));
  const parts = partTypesOf(type).map((part) => mapScalars(part, conversions));
  if (parts.every((part) => part === unchanged)) return unchanged;
  const [first = unchanged, second = unchanged] = parts;
  const names = fieldsOf(type).map(({ name }) => name);
  // An assignment to `__proto__` sets a field only if the object already has it.
  const empty = Object.fromEntries(names.map((name) => [name, null]));
  const rebuild = {
    array: (list: readonly unknown[]) => list.map((one) => first(one)),
    map: (pairs: Iterable<[unknown, unknown]>) => new Map(Array.from(pairs, ([key, one]) => [first(key), second(one)])),
    struct: (object: Readonly<Record<string, unknown>>) => {
      const struct: Record<string, unknown> = { ...empty };
      names.forEach((name, index) => (struct[name] = parts[index]?.(fieldValue(object, name))));
      return struct;
    },
  }[kind];
  return orNull((value) => rebuild(value as never));
}

/**
 * Returns the conversion of the number in which the engine and Arrow store a value. undefined: the type has another
 * layout.
 */
export function fromStoredNumber(type: DataType, column: string): Convert | undefined {
  if (type.kind === "date") return (type.plain === true ? plainDate : dateOfDays) as Convert;
  if (isMoment(type)) return createTimestamp as Convert;
  if (type.kind === "long" && type.asNumber === true) return (value) => safeNumber(value as bigint, column);
  return isNumeric(type) && type.kind !== "decimal" ? unchanged : undefined;
}
