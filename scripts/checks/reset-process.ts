// Vitest runs this before each test file, because files share processes.
import { forgetWarnings } from "@tutti/stdx";
import { beforeEach, vi } from "vitest";

forgetWarnings();
vi.restoreAllMocks();
vi.unstubAllEnvs();
vi.useRealTimers();

// A warning comes only once, so a test that expects one would depend on the order.
beforeEach(forgetWarnings);
