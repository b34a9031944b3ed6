// Follows one captured object through the text of the functions that use it: where is it written, and where do the
// values go that are read from it? The trace ignores shadowing. Code that it cannot see counts as a use.
import type { AnyNode, AssignmentExpression, CallExpression, NewExpression } from "acorn";
import { kindOf } from "../../codec/value-kinds.ts";
import { cachedByText } from "../closure/syntax/cached-by-text.ts";
import { analyzeFunction } from "../closure/syntax/free-variables.ts";
import { parseFunction } from "../closure/syntax/parse-function.ts";
import {
  childrenOf,
  declaredBy,
  functionOf,
  keyOf,
  targetsOf,
  type FunctionSyntax,
} from "../closure/syntax/syntax-scope.ts";
import { isMethodOfData, isMethodOfText, isReadingName, iteratingNames } from "../effects/builtin-names.ts";
import { propertyOf } from "./digest.ts";
import { logCall } from "./variable-uses.ts";

/** The relation of a value to the object. A `part` is the object or lies within it. The larger number wins. */
export const [unrelated, derived, part] = [0, 1, 2] as const;

/**
 * Code is guarded if a value of the object decides whether it runs.
 *
 * - `written`: the object changes. `unguarded`: not only in guarded code. `accumulated`: not only as a memo does.
 * - `rearranged`: a list within it is sorted or shortened, or destructuring assigns to a part, as in a swap.
 * - `used`: a related value or a guard affects more than the object and the log. `passed`: that value is a part.
 * - `logged`: a log line has a related value. `guardsLog`: a log line is guarded.
 * - `discarded`: the caller of a function ignores its result.
 */
type Fact =
  | "written"
  | "rearranged"
  | "unguarded"
  | "accumulated"
  | "used"
  | "passed"
  | "logged"
  | "guardsLog"
  | "discarded";

export interface Variable {
  readonly value: unknown;
  readonly relation: number;
  /** True for a function that reaches the object. */
  readonly leadsThere?: boolean;
}

export interface Trace {
  readonly facts: Set<Fact>;
  /** True if the object holds only plain data, so that a method such as `add` is built in. */
  readonly isPlain: boolean;
  /** Traces a call, and returns the relation of its result. undefined: the function has no usable text. */
  readonly call: (fn: unknown, invocation: Invocation) => number | undefined;
}

export interface Invocation {
  readonly args: readonly number[];
  readonly isGuarded: boolean;
  readonly receiver?: Variable | undefined;
  /** True if the call is not the result of a short body. */
  readonly isInner?: boolean;
}

const writingMethods = /^(?:push|unshift|splice|add|set|delete|clear|fill)$/;
const pureCalls =
  /^(?:String|Number|Boolean|BigInt|parse(?:Int|Float)|isNaN|isFinite|structuredClone|(?:Array|Map|Set|Date|Math|JSON|Number)(?:\.\w+)?|Object\.(?:hasOwn|keys|values|entries|create))$/;

export const syntaxOf: (text: string) => AnyNode | undefined = cachedByText((text) => parseFunction(text)?.root);

/** One call of one function. */
export class CallTrace {
  readonly #trace: Trace;
  readonly #text: string;
  readonly #variables: ReadonlyMap<string, Variable>;
  readonly #relations = new Map<string, number>();
  /** Local variables that start with an array or object literal. */
  readonly #created = new Set<string>();
  #isGuarded = false;
  /** True after a guarded `return` or `continue`, which guards the rest of its function. */
  #hasJumped = false;
  #isStable = false;
  #result: number = unrelated;

  constructor(trace: Trace, text: string, variables: ReadonlyMap<string, Variable>) {
    this.#trace = trace;
    this.#text = text;
    this.#variables = variables;
    for (const [name, { relation }] of variables) this.#relations.set(name, relation);
  }

  /** Returns the relation of the result. A loop may assign a variable after its use, so this repeats the visit. */
  run({ args, isGuarded, isInner }: Invocation): number {
    const root = syntaxOf(this.#text)!;
    const fn = functionOf(root);
    this.#isGuarded = isGuarded;
    // A helper such as `() => ids.next++` is written for its result.
    const isTail = isInner !== true || !/^(?:Assignment|Update)Expression$/.test(fn?.body.type ?? "");
    for (;;) {
      this.#isStable = true;
      const result = fn === undefined ? this.#visit(root) : this.#visitFunction(fn, args, isTail);
      if (this.#isStable) return result;
    }
  }

  /** The relation that the present guards give to each value. */
  get #guard(): number {
    return this.#isGuarded || this.#hasJumped ? derived : unrelated;
  }

  /** `isTail`: the value is the result of a short body, which returns that of a write only by accident. */
  #visit(node: AnyNode | null | undefined, isTail: boolean = false): number {
    if (node == null) return unrelated;
    if ("params" in node) return this.#visitFunction(node, []);
    switch (node.type) {
      case "Identifier":
      case "ThisExpression": {
        const name = pathOf(node)[0]!;
        return this.#variables.get(name)?.leadsThere
          ? this.#invoke(node, [])
          : (this.#relations.get(name) ?? unrelated);
      }
      case "MemberExpression":
        return Math.max(this.#visit(node.object), this.#visitKey(node));
      case "Property":
        return Math.max(this.#visit(node.value), node.computed ? this.#visit(node.key) : unrelated);
      case "ChainExpression":
      case "AwaitExpression":
      case "SequenceExpression":
        return childrenOf(node)
          .map((child) => this.#visit(child, isTail))
          .at(-1)!;
      case "VariableDeclarator":
        if (/^(?:Array|Object)Expression$/.test(node.init?.type ?? "")) this.#created.add(pathOf(node.id).join());
        return this.#bind(node.id, Math.max(this.#visit(node.id), this.#visit(node.init)));
      case "AssignmentExpression":
        return this.#visitAssignment(node, isTail);
      case "UpdateExpression":
      case "UnaryExpression": {
        const { argument, operator } = node;
        const relation = this.#visit(argument);
        if (!/^(?:\+\+|--|delete)$/.test(operator)) return operator === "void" ? unrelated : weakened(relation);
        if (argument.type !== "MemberExpression") return this.#bind(argument, weakened(relation));
        return this.#write(argument.object, relation, { value: unrelated, isStore: operator === "delete", isTail });
      }
      case "CallExpression":
      case "NewExpression":
        return this.#visitCall(node, isTail);
      case "ReturnStatement":
      case "ContinueStatement":
        if (node.type === "ReturnStatement" && node.argument != null)
          this.#result = Math.max(this.#visit(node.argument), this.#guard, this.#result);
        this.#hasJumped = this.#guard !== unrelated;
        return unrelated;
      case "ThrowStatement":
      case "BreakStatement":
      case "YieldExpression":
      case "TaggedTemplateExpression":
        return this.#escape(childrenOf(node).map((child) => this.#visit(child)));
      default:
        return this.#visitBranches(node, isTail);
    }
  }

  #visitKey(node: AnyNode): number {
    return node.type === "MemberExpression" && node.computed ? weakened(this.#visit(node.property)) : unrelated;
  }

  /** Visits the children of any other node. Its condition, if it has one, guards the others. */
  #visitBranches(node: AnyNode, isTail: boolean): number {
    const isLoop = node.type === "ForOfStatement" || node.type === "ForInStatement";
    const isChoice = node.type === "LogicalExpression" || node.type === "ConditionalExpression";
    const first = node.type === "LogicalExpression" ? node.left : isLoop ? node.right : undefined;
    const condition = "test" in node ? node.test : "discriminant" in node ? node.discriminant : first;
    let relation = this.#visit(condition);
    if (isLoop)
      this.#bind(node.left.type === "VariableDeclaration" ? node.left.declarations[0]!.id : node.left, relation);
    this.#guardedBy(relation, () => {
      // The left side of `&&` is its result only if it is no object.
      if (node.type === "ConditionalExpression" || ("operator" in node && node.operator === "&&"))
        relation = weakened(relation);
      for (const child of childrenOf(node))
        if (child !== condition) relation = Math.max(relation, this.#visit(child, isTail && isChoice));
    });
    return isChoice ? relation : weakened(relation);
  }

  #visitFunction({ id, params, body }: FunctionSyntax, args: readonly number[], isTail: boolean = true): number {
    const outer = { result: this.#result, hasJumped: this.#hasJumped };
    this.#result = unrelated;
    for (const [index, one] of params.entries())
      this.#raise(
        one,
        Math.max(this.#visit(one), ...args.slice(index, one.type === "RestElement" ? Infinity : index + 1)),
      );
    const value = this.#visit(body, isTail);
    const result = body.type === "BlockStatement" ? this.#result : value;
    this.#result = outer.result;
    this.#hasJumped = outer.hasJumped;
    if (id != null) this.#raise(id, result);
    return result;
  }

  #visitAssignment({ left, operator, right }: AssignmentExpression, isTail: boolean): number {
    const isLazy = /^(?:\?\?|\|\||&&)=$/.test(operator);
    const place = this.#visit(left);
    for (const target of left.type.endsWith("Pattern") ? targetsOf(left) : [])
      if (target.type === "MemberExpression" && this.#visit(target.object) === part)
        this.#trace.facts.add("rearranged");
    return this.#guardedBy(isLazy ? place : unrelated, () => {
      const value = this.#visit(right);
      if (left.type === "Identifier" && analyzeFunction(this.#text)?.freeNames.has(left.name) === false)
        return this.#bind(left, Math.max(place, value));
      const holder = left.type === "MemberExpression" ? left.object : undefined;
      return this.#write(holder, place, { value, isStore: isLazy || operator === "=", isTail: isTail && !isLazy });
    });
  }

  #visitCall({ callee, arguments: given }: CallExpression | NewExpression, isTail: boolean): number {
    const receiver = callee.type === "MemberExpression" ? callee.object : undefined;
    const method = (callee.type === "MemberExpression" && keyOf(callee.property, callee.computed)) || "";
    const held = Math.max(this.#visit(receiver), this.#visitKey(callee));
    const path = pathOf(callee).join(".");
    const args: number[] = [];
    for (const one of given) {
      const before = Math.max(held, ...args);
      const isCallback = "params" in one || (iteratingNames.has(method) && args.length === 0);
      // The size of a collection is no entry of a memo.
      if (logCall.test(path) && /^(?:size|length)$/.test(pathOf(one).at(-1) ?? "")) continue;
      // An accumulator with a first value is no element of the receiver.
      const first = /^reduce(?:Right)?$/.test(method) && given.length > 1 ? weakened(before) : before;
      args.push(isCallback ? this.#guardedBy(before, () => this.#invoke(one, [first, before])) : this.#visit(one));
    }
    const value = Math.max(unrelated, ...args);
    if (logCall.test(path)) {
      if (value !== unrelated) this.#trace.facts.add("logged");
      if (this.#guard !== unrelated) this.#trace.facts.add("guardsLog");
      return unrelated;
    }
    if (path === "Object.assign") return this.#write(given[0], args[0] ?? unrelated, { value, isStore: true, isTail });
    if (pureCalls.test(path)) return weakened(value);
    const object = this.#valueOf(receiver);
    const isData =
      /^(?:array|map|set|bytes)$/.test(kindOf(object)) || (object == null && held === part && this.#trace.isPlain);
    if (writingMethods.test(method) && (isData || this.#created.has(pathOf(receiver).join())))
      return this.#write(receiver, held, {
        value,
        isStore: /^(?:set|delete|clear)$/.test(method),
        isTail: isTail && method !== "fill",
      });
    // These add nothing that the program could miss.
    if (isData && held === part && /^(?:sort|reverse|pop|shift)$/.test(method)) {
      this.#trace.facts.add("rearranged");
      return part;
    }
    // Clients have `get` and `exec`, too.
    const isBuiltIn =
      isData ||
      (object == null && !/^(?:get|exec)$/.test(method) && (isMethodOfData(method) || isMethodOfText(method)));
    if (isBuiltIn && isReadingName(method))
      return method === "forEach"
        ? unrelated
        : Math.max(weakened(value), /^(?:get|at|find)$/.test(method) ? held : weakened(held));
    const result = this.#invoke(callee, args, {
      receiver: receiver && { value: object, relation: held },
      isInner: !isTail,
    });
    // `foreach` of dataset calls its function by this name.
    if (path !== "calledForEffect") return result;
    this.#trace.facts.add("discarded");
    return unrelated;
  }

  #invoke(callee: AnyNode, args: readonly number[], site: Pick<Invocation, "receiver" | "isInner"> = {}): number {
    if ("params" in callee) return this.#visitFunction(callee, args);
    const path = pathOf(callee);
    if (pureCalls.test(path.join("."))) return weakened(Math.max(unrelated, ...args));
    const result = this.#trace.call(this.#valueOf(callee), { ...site, args, isGuarded: this.#guard !== unrelated });
    if (result !== undefined) return result;
    const own =
      site.receiver?.relation ?? (path.length > 0 ? (this.#relations.get(path[0]!) ?? unrelated) : this.#visit(callee));
    return this.#escape([own, ...args]);
  }

  /** Notes a change of `holder`, which has the given relation. Returns that of the expression. */
  #write(holder: AnyNode | undefined, relation: number, { value, isStore, isTail }: Write): number {
    const { facts } = this.#trace;
    if (relation !== part) {
      if (holder?.type !== "Identifier" || !this.#created.has(holder.name)) return this.#escape([relation, value]);
      return this.#bind(holder, weakened(Math.max(relation, value)));
    }
    facts.add("written");
    if (this.#guard === unrelated) facts.add("unguarded");
    if (this.#guard === unrelated || !isStore) facts.add("accumulated");
    return isTail ? unrelated : part;
  }

  /** Notes that values reach code which the trace cannot follow. */
  #escape(relations: readonly number[]): number {
    const relation = Math.max(this.#guard, ...relations);
    if (relation !== unrelated) this.#trace.facts.add("used");
    if (relation === part) this.#trace.facts.add("passed");
    return weakened(relation);
  }

  #guardedBy<T>(condition: number, visit: () => T): T {
    const wasGuarded = this.#isGuarded;
    this.#isGuarded ||= condition !== unrelated;
    const result = visit();
    this.#isGuarded = wasGuarded;
    return result;
  }

  #bind(pattern: AnyNode, relation: number): number {
    this.#raise(pattern, Math.max(relation, this.#guard));
    return relation;
  }

  #raise(pattern: AnyNode, relation: number): void {
    for (const name of declaredBy(pattern)) {
      if (relation <= (this.#relations.get(name) ?? unrelated)) continue;
      this.#relations.set(name, relation);
      this.#isStable = false;
    }
  }

  /** Returns the present value of `variable.key.key`. undefined: it is unknown. */
  #valueOf(node: AnyNode | undefined): unknown {
    const [root = "", ...keys] = pathOf(node);
    return keys.reduce(propertyOf, this.#variables.get(root)?.value);
  }
}

interface Write {
  /** The relation of the written value. */
  readonly value: number;
  /** True if it sets or removes an entry, as a memo does. */
  readonly isStore: boolean;
  readonly isTail: boolean;
}

function weakened(relation: number): number {
  return Math.min(relation, derived);
}

/** Returns the names in `variable.key.key`, and none for another expression. */
function pathOf(node: AnyNode | undefined): readonly string[] {
  if (node?.type === "Identifier" || node?.type === "ThisExpression") return ["name" in node ? node.name : "this"];
  // Compilers call an import as `(0, module.name)(…)`.
  if (node?.type === "SequenceExpression") return pathOf(node.expressions.at(-1));
  const key = node?.type === "MemberExpression" ? keyOf(node.property, node.computed) : undefined;
  const holder = node?.type === "MemberExpression" ? pathOf(node.object) : [];
  return key === undefined || holder.length === 0 ? [] : [...holder, key];
}
