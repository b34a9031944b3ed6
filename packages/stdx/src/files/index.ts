// Operations on local files. They need Node.js.
export { makeDirectoryDurably, syncDirectory } from "./sync-directory.ts";
export { removeWithRetry, renameWithRetry } from "./retry-while-busy.ts";
