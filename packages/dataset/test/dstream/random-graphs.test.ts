import { scaledSeeds } from "@tutti/testkit";
import { expect, test } from "vitest";
import { DStream } from "../../src/dstream/index.ts";
import { createContext } from "../../src/index.ts";
import { checkGraph } from "./check-graph.ts";
import { drawGraph, operators } from "./random-graphs.ts";

test("random graphs with restarts give the results of plain arrays", async () => {
  await using tutti = createContext({ threads: 0 });
  for (const seed of scaledSeeds(3)) await checkGraph(tutti, seed);
});

test("the graphs have each method of DStream that returns a stream", () => {
  const returnsNoStream = ["constructor", "rddOf", "foreachRDD", "print", "saveAsTextFiles"];
  const methods = Object.getOwnPropertyNames(DStream.prototype).filter((name) => !returnsNoStream.includes(name));
  expect(Object.keys(operators).sort()).toEqual(methods.sort());
  const drawn = Array.from({ length: 24 }, (_, index) => drawGraph(index + 1)).flat();
  expect(new Set(drawn.map(({ name }) => name))).toEqual(new Set(methods));
});
