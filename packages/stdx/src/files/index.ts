// Operations on local files. They need Node.js.
export { BlockingBudget } from "./blocking-budget.ts";
export { makeDirectoryDurably, syncDirectory, syncDirectorySync } from "./sync-directory.ts";
export { removeWithRetry, renameWithRetry } from "./retry-while-busy.ts";
