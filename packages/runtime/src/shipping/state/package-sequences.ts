// The code of packages is not analyzed, so their generators and limiters are known by their names. Each thread would
// count for itself: numbers and ids would repeat, and a limit would hold several times.
import { scriptOfFile } from "../program/project-scripts.ts";
import { assignmentsIn } from "./module-assignments.ts";

/** These are sequences only with a seed. */
const generators = "seedrandom|alea|Chance|MersenneTwister|Prando|randomLcg";
const counters = "[pP]_?[lL]imit|[pP]_?[tT]hrottle|P_?Queue|Bottleneck|RateLimiter|Flake(?:Id|Gen)|Snowflake";

const callOf = (names: string): string => String.raw`^(?:new )?(?:\(0, ?)?[\w$.]*?(?:${names})[\w$.]*\)?\(`;
const creation = new RegExp(String.raw`${callOf(generators)}[^)]|${callOf(counters)}|^[\w$.(, )]+\([^;]*\brandomSeed:`);
const anyName = new RegExp(`${generators}|${counters}|randomSeed`);

/** True if a variable of a file gets a seeded generator, a generator of ordered ids, or a limiter from a package. */
export function holdsSequence(file: string, name: string): boolean {
  if (!anyName.test(scriptOfFile(file)?.source ?? "")) return false;
  return (
    assignmentsIn(file)
      .values.get(name)
      ?.some((text) => creation.test(text)) === true
  );
}

/** True for `uniqueId` of lodash and the like, under any name. */
export function isIdCounter(value: unknown): boolean {
  return typeof value === "function" && /\+\+idCounter\b/.test(Function.prototype.toString.call(value));
}
