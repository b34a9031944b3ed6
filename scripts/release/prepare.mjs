// npm runs this script after cloning the repository from a git URL, and then packs `dist`. In a checkout, pnpm installs
// the packages and nothing is built.
import { existsSync, writeFileSync } from "node:fs";

/** npm calls the script twice in its temporary clone. This file tells the second call that the first one has built the packages. */
const builtMark = new URL("../../node_modules/.built", import.meta.url);

if (!process.env.npm_config_user_agent?.startsWith("pnpm/") && !existsSync(builtMark)) {
  await import("./build.mjs");
  // npm sets this variable only in such a clone, whose sources never change.
  if (process.env._PACOTE_NO_PREPARE_ !== undefined) writeFileSync(builtMark, "");
}
