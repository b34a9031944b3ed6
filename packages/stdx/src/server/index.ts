// Parts that need Node.js. The main entry runs anywhere.
export { boundYoungGeneration } from "./bound-young-generation.ts";
export {
  exitCodes,
  readPrivateSecret,
  readTextSecret,
  runProgram,
  shutdownSignal,
  trimSecret,
} from "./command-frame.ts";
export { followCertificates } from "./follow-certificates.ts";
export { connectionsWithin, readFileLimit } from "./file-limit.ts";
