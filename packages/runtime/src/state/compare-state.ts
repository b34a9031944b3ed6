import { fileURLToPath } from "node:url";
import { types } from "node:util";
import { threadInspector, variableIn } from "../closure/inspector-session.ts";
import { relocateUrl, type Relocation } from "../closure/relocation.ts";
import type { AnyFunction } from "../core/job.ts";
import { loadedFiles } from "../project/loaded-files.ts";
import { digestOf, propertyOf } from "./digest.ts";
import type { ExpectedState, Step, VariableDigests } from "./expected-state.ts";

export interface RevivedGraph {
  readonly valueAt: (node: number) => unknown;
  readonly relocation: Relocation | undefined;
}

const compared = new Set<string>();
const comparedMax = 10_000;

/** Each fact is compared once, because later calls may change the data of their thread. */
function isNew(fact: string): boolean {
  if (compared.size >= comparedMax) compared.clear();
  return compared.size < compared.add(fact).size;
}

/** Returns a warning for each part of this thread's state that differs from the driver's. */
export function* compareState(expected: ExpectedState, { valueAt, relocation }: RevivedGraph): Generator<string> {
  const { driver, argv, timeZone, locale } = expected;
  const differing = (variables: VariableDigests): readonly string[] =>
    variables.flatMap(([name, digest]) => (digestOf(process.env[name], driver) === digest ? [] : name));
  const canInspect = expected.data.length + expected.effects.length > 0 && threadInspector() !== undefined;
  for (const { name, route, digest, variables } of canInspect ? expected.data : []) {
    if (!isNew(`${driver} ${name} ${digest}`)) continue;
    const [node, ...steps] = route;
    if (
      digestOf(steps.reduce(follow, node === "global" ? globalThis : valueAt(node)), driver, (text) =>
        withDriverPaths(text, relocation),
      ) === digest
    )
      continue;
    const causes = differing(variables).join(", ");
    yield (
      `${name} has another value on a thread than in the driver, because each thread imports its modules again${causes && `, and has another ${causes}`}; ` +
        "pass the value as an argument, or set it with the executor's options setup and env"
    );
  }
  for (const url of canInspect ? expected.effects : []) {
    if (!isNew(`${driver} ${url}`) || loadedFiles().has(fileURLToPath(relocation ? relocateUrl(url, relocation) : url)))
      continue;
    yield `the driver imports ${fileURLToPath(url)} for its effects, but threads do not load it; add it to the executor's option setup`;
  }
  for (const name of differing(expected.variables)) {
    yield `the environment variable ${name} has another value on a worker than in the driver; pass it in the executor's option env`;
  }
  if (argv !== undefined && digestOf(process.argv.slice(2), driver) !== argv)
    yield "a function reads process.argv, which is not sent to workers; pass the value as an argument";
  if (timeZone === undefined && locale === undefined) return;
  const own = new Intl.DateTimeFormat().resolvedOptions();
  if (timeZone !== undefined && timeZone !== own.timeZone)
    yield `a function uses the time zone, which is ${own.timeZone} on a worker and ${timeZone} in the driver; start both with the same TZ`;
  if (locale !== undefined && locale !== own.locale)
    yield `a function uses the locale, which is ${own.locale} on a worker and ${locale} in the driver; start both with the same LC_ALL`;
}

function follow(value: unknown, step: Step): unknown {
  if (typeof step === "string") return propertyOf(value, step);
  if ("entry" in step) return types.isMap(value) || types.isSet(value) ? [...value.values()][step.entry] : undefined;
  if (typeof value !== "function") return undefined;
  return variableIn(threadInspector()?.internalsOf(value as AnyFunction).scopes ?? [], step.variable);
}

/** A module that knows its own folder has no other state for that reason. */
function withDriverPaths(text: string, relocation: Relocation | undefined): string {
  if (relocation === undefined) return text;
  const { from, to } = relocation;
  return text
    .replaceAll(to.slice(0, -1), () => from.slice(0, -1))
    .replaceAll(fileURLToPath(to).slice(0, -1), () => fileURLToPath(from).slice(0, -1));
}
