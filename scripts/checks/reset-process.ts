// Vitest runs this before each test file. Tests share processes, and must not depend on their order.
import { flushCompileCache } from "node:module";
import { forgetWarnings } from "@tutti/stdx";
import { beforeAll, beforeEach, vi } from "vitest";

function reset(): void {
  forgetWarnings();
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
  vi.useRealTimers();
}

reset();
vi.unstubAllEnvs();

// Node.js writes this cache at its exit, which is too late for the processes and threads of the tests.
beforeAll(() => flushCompileCache());

beforeEach(async () => {
  // A warning comes only once, and Node.js delivers it in the next tick.
  await new Promise((resolve) => process.nextTick(resolve));
  forgetWarnings();
  // Variables that `beforeAll` has set belong to the whole file.
  const variables = { ...process.env };
  return () => {
    reset();
    for (const name of Object.keys(process.env)) if (!(name in variables)) delete process.env[name];
    for (const [name, value] of Object.entries(variables)) if (process.env[name] !== value) process.env[name] = value;
  };
});
