// Vitest runs this before each test file, because files share processes.
import { forgetWarnings } from "@tutti/stdx";
import { vi } from "vitest";

forgetWarnings();
vi.restoreAllMocks();
vi.unstubAllEnvs();
vi.useRealTimers();
