// Marks a `Date` that stands for a day of the calendar, and not for an instant.
//
// The mark is a private field, so the object keeps its prototype, and comparisons and `inspect` do not see it.

/** A constructor that returns its argument lets a subclass add private fields to that object. */
// oxlint-disable-next-line typescript/no-extraneous-class -- Only its constructor matters.
class Passing {
  constructor(value: object) {
    return value;
  }
}

class OwnMark extends Passing {
  readonly #isDay: true = true;

  static has(value: object): boolean {
    return #isDay in value && value.#isDay;
  }
}

/** Each package has a copy of this module, and all must use the same field. */
const Mark: typeof OwnMark = ((globalThis as Record<symbol, typeof OwnMark | undefined>)[Symbol.for("tutti.day")] ??=
  OwnMark);

const dayMs = 86_400_000;

/** Returns a marked `Date` for a midnight in UTC. */
export function createDay(timeMs: number): Date {
  return new Mark(new Date(timeMs)) as unknown as Date;
}

export function markDay(date: Date): void {
  if (!Mark.has(date)) void new Mark(date);
}

/** True for a marked `Date`, unless the program has given it a time of day. */
export function isMarkedDay(value: unknown): boolean {
  return value instanceof Date && Mark.has(value) && value.getTime() % dayMs === 0;
}

/** Returns the time of a `Date` for {@link unpackDate}. A day has half a millisecond more, which `new Date` drops. */
export function packDate(date: Date): number {
  const timeMs = Date.prototype.getTime.call(date);
  return Mark.has(date) && timeMs % dayMs === 0 ? timeMs + (timeMs < 0 ? -0.5 : 0.5) : timeMs;
}

export function unpackDate(packed: number): Date {
  // The remainder of a large double would take longer than the new object.
  return packed - Math.floor(packed) === 0.5 ? createDay(packed) : new Date(packed);
}

export function copyDate(date: Date): Date {
  return unpackDate(packDate(date));
}
