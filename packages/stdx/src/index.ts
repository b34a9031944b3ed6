export { assert, InvariantError } from "./assert.ts";
export { checkOptions, type ForeignOption, type OptionNames, type OptionRules } from "./check-options.ts";
export { ChurningMap } from "./churning-map.ts";
export { copyBytes } from "./copy-bytes.ts";
export { guardListeners, runGuarded } from "./guard-listeners.ts";
export { linkSignals, type LinkedSignal } from "./linked-signal.ts";
export { createPrng, mixSeed, type Prng } from "./prng.ts";
export { warnOnce } from "./warn-once.ts";
