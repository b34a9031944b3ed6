import { describe } from "vitest";
import { createContext } from "../../src/index.ts";
import { testRddContract } from "./rdd-contract.ts";

/** `npm run test:long` checks the same on threads and on worker processes. */
describe("in process", () => {
  testRddContract({ open: () => createContext(), runs: 1, isTight: false });
});
