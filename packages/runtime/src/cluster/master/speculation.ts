import { showValue } from "@tutti/stdx";
import { checkOptions } from "../../call-checks.ts";
import type { SpeculationOptions } from "../../core/scheduler.ts";
import { RuntimeError } from "../../runtime-error.ts";

/**
 * When a slow task gets a speculative attempt on another worker. The first result counts, and the other attempt is
 * stopped.
 */
export interface SpeculationSettings {
  /** Share of the stage's tasks that must have finished. Default: 0.75. */
  readonly quantile?: number;
  /** Multiple of the median duration that the task must have reached. Default: 2. */
  readonly multiplier?: number;
  /** Minimum duration. Default: 1,000. */
  readonly minimumMs?: number;
}

/** Checks the settings. Throws `invalid-argument`. */
export function speculationOf(settings: SpeculationSettings | false = {}): SpeculationOptions | undefined {
  if (settings === false) return undefined;
  const { quantile = 0.75, multiplier = 2, minimumMs = 1_000 } = settings ?? {};
  const isValid = quantile > 0 && quantile <= 1 && multiplier >= 1 && minimumMs >= 10;
  if (isValid) return { quantile, multiplier, minimumMs };
  throw new RuntimeError(
    "invalid-argument",
    `speculation must have 0 < quantile <= 1, multiplier >= 1 and minimumMs >= 10, got ${showValue(quantile)}, ${showValue(multiplier)} and ${showValue(minimumMs)}`,
  );
}

export function checkSpeculationNames(caller: string, settings: SpeculationSettings | false | undefined): void {
  // Programs without types pass `true` for the defaults.
  if (typeof settings !== "boolean")
    checkOptions(`${caller}: speculation`, settings, { quantile: true, multiplier: true, minimumMs: true });
}
