import { warnOnce } from "@tutti/stdx";
import { shorten } from "../../base/shorten.ts";
import { checkModelData, createTransformer } from "../create-model.ts";
import type { Step } from "../steps/step.ts";

interface SettingsStage<T> {
  /** Name of the function that creates the stage. */
  readonly operation: string;
  /** Identifies the type of the stage in stored data. */
  readonly kind: string;
  /** The options that decide the result. */
  readonly settings: Readonly<Record<string, unknown>>;
  /** Creates the stage with other settings, and checks them. */
  readonly recreate: (settings: Readonly<Record<string, unknown>>) => T;
}

/** Creates a transformer whose settings a saved pipeline keeps, because the later stages were fitted on its results. */
export function createSettingsStage<T>(
  { operation, kind, settings, recreate }: SettingsStage<T>,
  ...steps: readonly Step[]
): T {
  const load = (data: unknown): T => {
    const saved = { ...(data === null ? settings : checkModelData(data, { kind })) };
    // Releases up to 0.1.10 saved any value that a program gave for a flag.
    for (const [name, value] of Object.entries(saved))
      if (typeof settings[name] === "boolean") saved[name] = Boolean(value);
    const changed = Object.keys(settings).filter(
      (name) => JSON.stringify(saved[name]) !== JSON.stringify(settings[name]),
    );
    const stage = recreate(Object.fromEntries(Object.keys(settings).map((name) => [name, saved[name]])));
    for (const name of changed)
      warnOnce(
        "TUTTI_IGNORED_OPTION",
        `load: ${operation} was saved with ${name} ${shorten(saved[name])}, got ${shorten(settings[name])}; using the saved value, so fit the pipeline again to change it`,
      );
    return stage;
  };
  return createTransformer<T>(operation, () => steps, { load, toJSON: () => ({ kind, ...settings }) });
}

/** Returns an infinite number as a string, because JSON has no such numbers. */
export function encodeNumber(value: number): number | string {
  return Number.isFinite(value) ? value : String(value);
}

/** Reverses {@link encodeNumber}. The stage checks the result. */
export function decodeNumber(saved: unknown): number {
  return saved === "Infinity" || saved === "-Infinity" ? Number(saved) : (saved as number);
}
