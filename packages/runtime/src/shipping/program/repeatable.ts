// Decides whether a thread that runs an expression again gets a value that behaves like the program's.
import { isBuiltin } from "node:module";
import { basename } from "node:path";
import type { AnyNode } from "acorn";
import type { ScriptFacts } from "../closure/modules/module-imports.ts";
import {
  ancestorsOf,
  contains,
  dottedNameOf,
  mentionsWithin,
  parentOf,
  type Mention,
} from "../closure/syntax/mentions.ts";
import { childrenOf } from "../closure/syntax/syntax-scope.ts";
import { isLogged } from "../state/variable-uses.ts";
import { accessesOf, deferringAround, definitionOf, functionAround, isRunLater, locate } from "./accesses.ts";
import { operationsOf } from "./operations.ts";
import { importedFileOf, packageNameOf } from "./project-scripts.ts";
import { isClientPackage, isLoggerPackage, isToolPackage } from "./tool-packages.ts";

/** `lazy`: the value of a lazy variable, which may be a connection. `setting`: a call that configures a package. */
export type Purpose = "constant" | "lazy" | "setting";

/** Names whose results differ between two runs. */
const varies =
  /^(?:Date\.now|performance\.|Symbol$|process\.(?!env\b|std(?:out|err)\b))|[rR]andom|generateKey|\b(?:hostname|threadId)$/;

/** Options and functions of packages that give a value a sequence of its own. A schema may have a field `seed`. */
const hasSequence = /\brandomSeed\b|\buniqueId\)?\(/;
const hasSeed = /\bseed\s*[:,}]/;

/** Globals whose instances connect parts of the program. */
const connects = /^(?:AbortController|BroadcastChannel|EventTarget|MessageChannel|SharedArrayBuffer|WeakRef)$/;

/** Globals and functions of Node.js that a constant may not come from, beside those. */
const startsWork = /^(?:Promise|Proxy|fetch|set(?:Interval|Timeout))\b/;
const builtinTools =
  /^(?:buffer|child_process|console|crypto|dns|net|path|url|util|zlib)\b|^fs\b.*\.(?:read|exists|stat)\w*$/;

export function isRepeatable(script: ScriptFacts, node: AnyNode, purpose: Purpose): boolean {
  const search = new Search(purpose);
  const isPure = search.accepts(script, node, true);
  // The level of a logger is no part of a result.
  return isPure && (!search.readsEnvironment || purpose === "lazy" || search.hasLogger);
}

class Search {
  readsEnvironment = false;
  hasLogger = false;
  readonly #purpose: Purpose;
  /** The visited definitions, each with its `isRun`. */
  readonly #seen = new Map<AnyNode, boolean>();

  constructor(purpose: Purpose) {
    this.#purpose = purpose;
  }

  /** `isRun`: the creation runs the node. If not, only a later call of the value does. */
  accepts(script: ScriptFacts, node: AnyNode, isRun: boolean): boolean {
    if (this.#seen.get(node) === true || this.#seen.get(node) === isRun) return true;
    this.#seen.set(node, isRun);
    const text = script.source.slice(node.start, node.end);
    if (hasSequence.test(text) || (this.#purpose === "setting" && hasSeed.test(text))) return false;
    if (isRun && !this.#acceptsSyntax(node)) return false;
    return mentionsWithin(script.names(), node).every((one) => {
      if (keepsState(one, node)) return false;
      const isLocal = one.variable.scope !== undefined && contains(node, one.variable.scope);
      if (isLocal || one.variable.name === "this") return true;
      return this.#acceptsName(script, one, isRun && runsWith(one.node, node));
    });
  }

  #acceptsSyntax(node: AnyNode): boolean {
    if ("generator" in node && node.generator) return false;
    if (node.type === "AwaitExpression" && this.#purpose !== "lazy" && functionAround(node) === undefined) return false;
    const isLoad = node.type === "CallExpression" && /^(?:require|__vi\w*import__)$/.test(dottedNameOf(node.callee));
    const specifier = node.type === "ImportExpression" ? node.source : isLoad ? node.arguments[0] : undefined;
    if (specifier !== undefined)
      return specifier.type === "Literal" && this.#acceptsModule(String(specifier.value), "");
    return childrenOf(node).every((child) => this.#acceptsSyntax(child));
  }

  #acceptsName(script: ScriptFacts, mention: Mention, isRun: boolean): boolean {
    const { variable, path } = mention;
    const binding = variable.scope === undefined ? script.bindings.get(variable.name) : undefined;
    // The default export has the name of its module.
    const keys = binding === undefined ? [variable.name, ...path] : [binding.name ?? [], ...path].flat();
    const name = keys.filter((key) => key !== "default").join(".") || basename(binding?.specifier ?? "", ".js");
    const isVarying =
      isRun && (varies.test(name) || readsClock(mention, name)) && isLogged(mention.whole, script.names()) !== true;
    if (binding !== undefined && importedFileOf(binding, script) === undefined)
      return !isRun || (!isVarying && this.#acceptsModule(binding.specifier, name));
    const origin = locate(script, mention);
    if (origin === undefined) {
      this.readsEnvironment ||= isRun && name.startsWith("process.env");
      const isResource = connects.test(name) || (this.#purpose !== "lazy" && startsWork.test(name));
      return binding === undefined && !isVarying && !(isRun && isResource);
    }
    // A parameter or a local variable has another value in each call.
    if (origin.variable?.scope !== undefined) return false;
    const isChanged = operationsOf(accessesOf(origin), undefined).some(
      ({ effect, access }) => effect !== "read" && isRunLater(access.site, origin.script),
    );
    const definition = definitionOf(origin);
    return !isChanged && definition !== undefined && this.accepts(origin.script, definition, isRun);
  }

  #acceptsModule(specifier: string, name: string): boolean {
    if (isBuiltin(specifier)) {
      const full = `${specifier.replace("node:", "")}.${name}`;
      return this.#purpose === "lazy" ? !full.startsWith("events") : builtinTools.test(full);
    }
    const own = packageNameOf(specifier);
    this.hasLogger ||= isLoggerPackage(own);
    const member = name.split(".").at(-1)!;
    return (
      this.#purpose === "setting" || isToolPackage(own, member) || (this.#purpose === "lazy" && isClientPackage(own))
    );
  }
}

/** True if running `definition` runs a node: it is not in a callback or a method, but may be in the constructor. */
function runsWith(node: AnyNode, definition: AnyNode): boolean {
  const inner = deferringAround(node).filter((one) => one !== definition && contains(definition, one));
  return inner.every((one) => isConstructor(one) || isCalledAtOnce(one));
}

function isCalledAtOnce(fn: AnyNode): boolean {
  const call = parentOf(fn);
  return call?.type === "CallExpression" && call.callee === fn;
}

/** True for `new Date()`, and for such calls of the packages for dates. */
function readsClock({ whole }: Mention, name: string): boolean {
  const call = parentOf(whole);
  const hasNoArguments = call !== undefined && "arguments" in call && call.arguments.length === 0;
  return hasNoArguments && /(?:^|\.)(?:Date|dayjs\w*|moment\w*|now|utc|local)$|\bNow\./.test(name);
}

function isConstructor(fn: AnyNode): boolean {
  const member = parentOf(fn);
  return member?.type === "MethodDefinition" && member.kind === "constructor";
}

/** True if a mention changes state that outlives its call, as the closure of a counter does. */
function keepsState(mention: Mention, definition: AnyNode): boolean {
  const { variable, kind, method, node } = mention;
  const owner = deferringAround(node)[0];
  const isWrite = kind === "assign" || /^(?:add|pop|push|shift|splice)$/.test(method ?? "");
  if (!isWrite || owner === undefined || !contains(definition, owner)) return false;
  if (variable.name === "this") return !isConstructor(owner);
  return variable.scope !== undefined && variable.scope !== owner && !ancestorsOf(variable.scope).includes(owner);
}
