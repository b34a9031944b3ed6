import { describe } from "vitest";
import { createContext } from "../../src/index.ts";
import { testPartitionedQueries } from "./partitioned.ts";

describe("with both sides of joins shuffled", () => {
  testPartitionedQueries({
    open: (options) => Promise.resolve(createContext({ ...options, partitionCount: 2 })),
    scale: 0.01,
    broadcastBytesMax: 0,
    offset: 0,
  });
});

describe("with small sides of joins broadcast", () => {
  testPartitionedQueries({
    open: (options) => Promise.resolve(createContext({ ...options, partitionCount: 2 })),
    scale: 0.01,
    broadcastBytesMax: 200_000,
    offset: 1,
  });
});
