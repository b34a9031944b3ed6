// The code of packages is not analyzed, so their generators and limiters are known by their names. Each thread would
// count for itself: numbers and ids would repeat, and a limit would hold several times.
import type { ScriptFacts } from "../closure/modules/module-imports.ts";
import { importedFileOf, packageNameOf, scriptOfFile } from "../program/project-scripts.ts";
import { assignmentsIn } from "./module-assignments.ts";

// Each list has the usual names in programs, and the names of the packages.
/** These are sequences only with a seed. */
const generators = "seedrandom|alea|Chance|MersenneTwister|Prando|randomLcg|'(?:chance|mersenne-twister|prando)'";
const counters = String.raw`[pP]_?(?:[lL]imit|[tT]hrottle|[qQ]ueue)|Bottleneck|\w*RateLimiter\w*|Flake(?:Id|Gen)\w*|Snowflake(?:Id\w*|Gen\w*)?|'(?:p-limit|p-throttle|p-queue|bottleneck|flake-idgen)'`;

/** Only whole words count, because `groupLimits` and `winChance` are ordinary functions. */
const wordOf = (names: string): RegExp => new RegExp(`(?<![a-zA-Z])(?:${names})(?![a-zA-Z])`);
const generatorName = wordOf(generators);
const counterName = wordOf(counters);
const anyName =
  /seedrandom|alea|chance|mersenne|prando|random(?:Lcg|Seed)|p[-_]?(?:limit|throttle|queue)|bottleneck|rateLimiter|flake/i;

/** The groups are the callee, and the first character after its parenthesis. */
const call = /^(?:new )?(?:\(0, ?)?([\w$.]+)\)?\((.)/s;

/** True if a variable of a file gets a seeded generator, a generator of ordered ids, or a limiter from a package. */
export function holdsSequence(file: string, name: string): boolean {
  const script = scriptOfFile(file);
  if (script === undefined || !anyName.test(script.source)) return false;
  return (assignmentsIn(file).values.get(name) ?? []).some((text) => {
    const [, callee, first] = call.exec(text) ?? [];
    if (callee === undefined) return false;
    const names = namesOf(callee, script);
    return counterName.test(names) || (generatorName.test(names) && first !== ")") || /^[^;]*\brandomSeed:/.test(text);
  });
}

/** Returns a callee, its exported name and its quoted package, because a program or a tool may rename an import. */
function namesOf(callee: string, script: ScriptFacts): string {
  const [root = ""] = callee.split(".");
  const binding = script.bindings.get(root) ?? script.copiedBindings.get(root);
  if (binding === undefined || importedFileOf(binding, script) !== undefined) return callee;
  return `${callee} ${binding.name ?? ""} '${packageNameOf(binding.specifier)}'`;
}

/** True for `uniqueId` of lodash and the like, under any name. */
export function isIdCounter(value: unknown): boolean {
  return typeof value === "function" && /\+\+idCounter\b/.test(Function.prototype.toString.call(value));
}
