// Sends a single value, such as a zero value or the total of an accumulator, without the losses of V8's serializer.
// Like the states of registered classes, the objects whose kind it drops are listed beside the value.
import { isDictionary, protectDictionary } from "./dictionaries.ts";
import { packClasses, type Packed } from "./pack-classes.ts";
import { warnOfDroppedClasses } from "./serialized-values.ts";
import { restoreClasses, type ValueInstances } from "./value-classes.ts";
import { walkValue } from "./value-kinds.ts";

/**
 * The parts of a value that V8's serializer turns into plain objects. Messages restore each `Buffer` themselves.
 * @internal
 */
export interface DroppedKinds {
  readonly instances: ValueInstances;
  readonly dictionaries: readonly object[];
}

/**
 * A value that any message can carry. Send all members in one message.
 * @internal
 */
export interface PackedValue<T = unknown> extends Packed<T> {
  /** undefined: the value has no such parts. */
  readonly kinds?: DroppedKinds;
}

/**
 * Packs a value, and leaves the given one as it is. Warns of instances that lose their class; `place` names the value.
 * @internal
 */
export function packValue<T>(value: T, place: string): PackedValue<T> {
  const packed = packClasses(value);
  const instances: ValueInstances = new Map();
  warnOfDroppedClasses(packed.value, place, instances);
  const dictionaries: object[] = [];
  walkValue(packed.value, (part) => void (isDictionary(part) && dictionaries.push(part)));
  return instances.size + dictionaries.length === 0 ? packed : { ...packed, kinds: { instances, dictionaries } };
}

/**
 * Gives the parts of a received value their kinds back, in place. Call it before `unpackClasses`.
 * @internal
 */
export function restoreKinds({ instances, dictionaries }: DroppedKinds): void {
  restoreClasses(instances);
  for (const dictionary of dictionaries) protectDictionary(dictionary);
}
