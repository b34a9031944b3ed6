// Parts that need Node.js. The main entry runs anywhere.
export { boundYoungGeneration } from "./bound-young-generation.ts";
