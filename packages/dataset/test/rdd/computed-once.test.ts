import { testComputedOnce } from "./computed-once.ts";

testComputedOnce(0);
