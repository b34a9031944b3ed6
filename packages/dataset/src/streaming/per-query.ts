const factories = new WeakMap<object, () => object>();
const used = new WeakSet<object>();

/** Creates a source or a sink that has state. If a program uses it in several queries, each gets its own one. */
export function perQuery<T extends object>(create: () => T): T {
  const first = create();
  factories.set(first, create);
  return first;
}

/** Returns the source or the sink for a new query. */
export function instanceOf<T extends object>(given: T): T {
  const isUsed = used.has(given);
  used.add(given);
  return ((isUsed ? factories.get(given)?.() : undefined) ?? given) as T;
}
