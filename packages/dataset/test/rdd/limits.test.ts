import { createContext } from "../../src/index.ts";
import { testRowLimits } from "./limits.ts";

testRowLimits(() => createContext());
