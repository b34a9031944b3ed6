import { afterAll } from "vitest";
import { createContext } from "../../src/index.ts";
import { describeLaws } from "./laws/describe-laws.ts";

const tutti = createContext({ threads: 0 });
afterAll(() => tutti.close());

describeLaws(tutti, "quick");
