// Checks the workflows of GitHub Actions with actionlint, which needs micromamba: node scripts/release/check-workflows.ts
import path from "node:path";
import { fetchFromConda } from "@tutti/testkit";
import { root } from "./published-packages.mjs";
import { run } from "./run.mjs";

const actionlint = path.join(fetchFromConda("actionlint", "1.7.12"), "actionlint");
// The result must not depend on the other linters that a machine has.
run([actionlint, "-shellcheck=", "-pyflakes="], { cwd: root });
