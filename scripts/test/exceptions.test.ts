import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, test } from "vitest";
import { costExceptions, programExceptions } from "../../e2e/installed/exceptions.ts";
import { previousRelease } from "../../e2e/installed/releases.ts";
import { changesetsSince } from "../release/changeset-names.ts";
import { root } from "../release/published-packages.mjs";

test("each exception names a changeset since the previous release", () => {
  const names = changesetsSince(previousRelease, root);
  expect([...programExceptions, ...costExceptions].filter(({ changeset }) => !names.has(changeset))).toEqual([]);
});

test("a changeset counts while it is pending and after it is consumed, but not after its release", () => {
  const tree = scratchFolder();
  const files = {
    ".changeset/pending.md": "",
    "packages/one/CHANGELOG.md":
      "# one\n\n## 0.2.0\n\n<!-- changeset consumed -->\n\n## 0.1.0\n\n<!-- changeset released -->\n",
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(tree, file)), { recursive: true });
    writeFileSync(path.join(tree, file), text);
  }
  expect([...changesetsSince("0.1.0", tree)]).toEqual(["pending", "consumed"]);
});
