import { openWithFolder } from "../open-with-folder.ts";
import { testMutations } from "./mutations.ts";

testMutations((await openWithFolder()).tutti, { seed: 0, count: 10 });
