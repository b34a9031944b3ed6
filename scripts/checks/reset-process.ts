// Vitest runs this before each test file, because files share processes.
import { forgetWarnings } from "@tutti/stdx";
import { beforeEach, vi } from "vitest";

forgetWarnings();
vi.restoreAllMocks();
vi.unstubAllEnvs();
vi.useRealTimers();

// Otherwise tests would depend on their order: a warning comes only once, and Node.js delivers it in the next tick.
beforeEach(async () => {
  await new Promise((resolve) => process.nextTick(resolve));
  forgetWarnings();
});
