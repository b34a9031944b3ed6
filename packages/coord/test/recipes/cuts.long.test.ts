import { testCuts } from "./cuts.ts";

testCuts({ loss: "lost response", isProtected: false });
testCuts({ loss: "lost response", isProtected: true });
testCuts({ loss: "lost request", isProtected: false });
testCuts({ loss: "lost request", isProtected: true });
