import { test } from "vitest";
import { openTopics } from "../../src/index.ts";
import { contract } from "./contract.ts";

test.concurrent.each(contract)("in this process: $title", async ({ run }) => {
  await using topics = await openTopics();
  await run(topics);
});
