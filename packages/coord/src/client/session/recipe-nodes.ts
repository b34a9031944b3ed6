// A recipe creates its ephemeral nodes again in a new session, or reports their loss. Nothing does that for the nodes
// that a program creates itself, so they keep a session from renewing itself by default.
//
// The mark is a part of the options, so that it passes through a wrapper that the program has put around its session.
import type { CreateOptions } from "./session.ts";

const recipeMark = Symbol("node of a recipe");

/** Returns the options with which a recipe creates an ephemeral node. */
export function recipeNode(mode: "ephemeral" | "ephemeralSequential"): CreateOptions {
  return { mode, [recipeMark]: true } as CreateOptions;
}

/** True if the options create an ephemeral node that belongs to no recipe. */
export function isOwnEphemeral(options: CreateOptions): boolean {
  return (options.mode === "ephemeral" || options.mode === "ephemeralSequential") && !(recipeMark in options);
}
