import { isMarkedDay, markDay } from "@tutti/stdx";

const prototypes = new Map<string, object>();

/** The prototype holds the name, so that the copy of the class which a captured instance brings has it, too. */
const nameKey = Symbol.for("tutti.valueClass");

/**
 * Lets rows contain instances of a class whose whole state is in plain properties. A thread that has registered the
 * same name restores the class, and others get objects without its methods. Object files store the name, so it must not
 * change.
 * @internal
 */
export function registerValueClass(name: string, prototype: object): void {
  prototypes.set(name, prototype);
  Object.defineProperty(prototype, nameKey, { value: name, configurable: true });
}

/** Instances of registered classes, by the name of their class. */
export type ValueInstances = Map<string, object[]>;

/** Returns the name under which the class of a value is registered. undefined: it has none. */
export function valueClassNameOf(value: unknown): string | undefined {
  const prototype = typeof value === "object" && value !== null ? Reflect.getPrototypeOf(value) : null;
  return prototype !== null && Object.hasOwn(prototype, nameKey) ? Reflect.get(prototype, nameKey) : undefined;
}

/** Adds a value if it is an instance of a registered class. Returns false if it is none. */
export function addInstance(instances: ValueInstances, value: object): boolean {
  const name = valueClassNameOf(value);
  if (name === undefined) return false;
  if (!instances.has(name)) instances.set(name, []);
  instances.get(name)?.push(value);
  return true;
}

const daysName = "marked days";

/** Adds a `Date` that stands for a day, because the serializer drops its mark. */
export function addDay(instances: ValueInstances, value: object): void {
  if (!isMarkedDay(value)) return;
  if (!instances.has(daysName)) instances.set(daysName, []);
  instances.get(daysName)?.push(value);
}

/**
 * Returns the prototype of a class. A master does not know the class, but must pass its name on, so it gets a new one.
 */
export function valuePrototypeOf(name: string): object {
  const prototype = prototypes.get(name) ?? {};
  registerValueClass(name, prototype);
  return prototype;
}

/** Gives deserialized instances their classes back. */
export function restoreClasses(instances: ValueInstances): void {
  for (const [name, values] of instances) {
    if (name === daysName) {
      for (const value of values) markDay(value as Date);
      continue;
    }
    const prototype = valuePrototypeOf(name);
    for (const value of values) Object.setPrototypeOf(value, prototype);
  }
}
