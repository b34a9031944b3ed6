// The compiler checks these programs. None of them runs a job.
// oxlint-disable no-unused-private-class-members -- only the types of these classes matter
import { expectTypeOf, test } from "vitest";
import type { Rdd, Widen } from "../../src/index.ts";

declare class Money {
  #private: unknown;
  plus(other: Money | number): Money;
}

declare class Sketch {
  private readonly counts: number[];
  merge(other: Sketch): void;
}

declare class Score {
  private readonly source: string;
  points: number;
}

declare class Total {
  #private: unknown;
  cents: number;
  equals: (other: Total) => boolean;
  copy: () => Total;
}

interface Ranked {
  rank(): number;
}

declare class Player implements Ranked {
  #private: unknown;
  rank(): number;
}

declare class Heap<T> {
  #private: unknown;
  readonly items: T[];
  push(...items: T[]): void;
}

test("reductions keep a class whose methods take or return its instances", () => {
  const totals = (prices: Rdd<Money>, zero: Money) => [
    prices.reduce((a, b) => a.plus(b)),
    prices.fold(zero, (a, b) => a.plus(b)),
    prices.aggregate(zero, { add: (a, b) => a.plus(b), merge: (a, b) => a.plus(b) }),
  ];
  const totalsByKey = (prices: Rdd<readonly [string, Money]>, zero: Money) => [
    prices.reduceByKey((a, b) => a.plus(b)).values(),
    prices.foldByKey(zero, (a, b) => a.plus(b)).values(),
    prices.aggregateByKey(zero, { add: (a, b) => a.plus(b), merge: (a, b) => a.plus(b) }).values(),
  ];
  expectTypeOf(totals).returns.toExtend<Promise<Money>[]>();
  expectTypeOf(totalsByKey).returns.toExtend<Rdd<Money>[]>();
  expectTypeOf<Widen<Sketch>>().toExtend<Sketch>();
});

test("reductions over other classes accept their public shape", () => {
  const total = (scores: Rdd<Score>) => scores.fold({ points: 0 }, (a, b) => ({ points: a.points + b.points }));
  const best = (players: Rdd<Player>) => players.reduce((a: Ranked, b: Ranked) => (a.rank() > b.rank() ? a : b));
  expectTypeOf(total).returns.resolves.toEqualTypeOf<{ points: number }>();
  expectTypeOf(best).returns.resolves.toExtend<Ranked>();
});

test("a reducer may spread an instance whose functions are fields", () => {
  const sum = (totals: Rdd<Total>) => totals.reduce((a, b) => ({ ...a, cents: a.cents + b.cents }));
  expectTypeOf(sum).returns.resolves.toExtend<{ cents: number }>();
});

test("generic helpers reduce values, objects and instances", () => {
  const fold = <T>(rdd: Rdd<T>, zero: Widen<T>): Promise<Widen<T>> => rdd.fold(zero, (a) => a);
  const most = <T extends { n: number }>(rdd: Rdd<T>) => rdd.reduce((a) => a);
  const count = <T>(rdd: Rdd<{ id: T; n: 1 }>) => rdd.reduce((a, b) => ({ id: a.id, n: a.n + b.n }));
  const merge = <T>(rdd: Rdd<Heap<T>>, zero: Heap<T>) =>
    rdd.fold(zero, (a, b) => {
      a.push(...b.items);
      return a;
    });
  expectTypeOf(fold<1>).returns.resolves.toBeNumber();
  expectTypeOf(most<{ n: 1 }>).returns.resolves.toEqualTypeOf<{ n: number }>();
  expectTypeOf(count<string>).returns.resolves.toEqualTypeOf<{ id: string; n: number }>();
  expectTypeOf(merge<string>).returns.resolves.toExtend<{ readonly items: string[] }>();
});

test("a reducer may concatenate a union of strings", () => {
  const join = (orders: Rdd<{ status: "open" | "done" }>) => orders.reduce((a, b) => ({ status: a.status + b.status }));
  expectTypeOf(join).returns.resolves.toEqualTypeOf<{ status: string }>();
});

test("an RDD is covariant", () => {
  const forget = <T>(rdd: Rdd<T>): Rdd<unknown> => rdd;
  expectTypeOf(forget<Money>).returns.toExtend<Rdd<unknown>>();
});
