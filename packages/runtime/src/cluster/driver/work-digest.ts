// Hashes the work of detached jobs and writes. Masters store the hashes, so a change here makes a restart see new work.
import { createHash } from "node:crypto";
import { types } from "node:util";
import type { CapturedBroadcast } from "../../broadcast/broadcast.ts";
import { packClasses } from "../../codec/pack-classes.ts";
import type { AnyFunction } from "../../core/job.ts";
import type { DetachedName, DigestOptions } from "../../executor/detached-name.ts";
import { RuntimeError } from "../../runtime-error.ts";
import { captureForHash } from "../../shipping/closure/capture/capture.ts";
import type { GraphNode } from "../../shipping/closure/graph/graph.ts";
import { decodeGraph } from "../../shipping/closure/graph/wire.ts";
import type { ThreadState } from "../../shipping/state/state-options.ts";
import { sourcesOfModule } from "./module-sources.ts";
import { moduleValuesOf } from "./module-values.ts";

/** Returns the content of captured functions, without their places in files and the ids of their broadcasts. */
export function contentOfClosures(bytes: Uint8Array, broadcasts: readonly CapturedBroadcast[]): unknown {
  const { nodes, modules, roots } = decodeGraph(bytes);
  const payloads = new Map(broadcasts.map(({ shipment: { id, payload } }) => [id, payload]));
  const contentOf = (node: GraphNode): unknown => {
    if (node.kind === "broadcast") return payloads.get(node.id);
    if (node.kind === "loader") return node.load;
    return { ...node, place: undefined, reuseAs: undefined };
  };
  return [nodes.map(contentOf), roots, modules.map(sourcesOfModule)];
}

/** The random names that plans give their functions and tables. */
const generatedName = String.raw`(?:tutti_(?:udf_|split_)?|shared_|first_)[\da-f]{32}`;

/** Longer descriptions are replaced by their hashes. */
const inlineLengthMax = 256;

interface WorkOptions extends DigestOptions {
  /** The driver's option `env`. */
  readonly env?: ThreadState["env"];
}

export function digestOf(
  root: unknown,
  { volatile = [], substitutes, env = {} }: WorkOptions = {},
): ReturnType<DetachedName["digest"]> {
  const escaped = volatile.map((text) => text.replaceAll(/[^\w]/g, String.raw`\$&`));
  const random = new RegExp([...escaped, generatedName].join("|"), "g");
  const numbers = new Map<string, number>();
  const numberOf = (name: string): string => `\0${numbers.get(name) ?? numbers.set(name, numbers.size).size - 1}`;
  /** The long descriptions, and the depths of the objects that are being described. */
  const known = new Map<object, string>();
  let depth = 0;
  let isPartial = false;

  const describe = (value: unknown): string => {
    if (typeof value === "string") return JSON.stringify(value.length < 32 ? value : value.replace(random, numberOf));
    if (typeof value === "bigint") return `${value}n`;
    if (typeof value !== "function" && (typeof value !== "object" || value === null))
      return Object.is(value, -0) ? "-0" : String(value as number);
    if (substitutes?.has(value) === true) return describe(substitutes.get(value));
    const found = known.get(value);
    if (found !== undefined) return found;
    known.set(value, `^${(depth += 1)}`);
    const text = typeof value === "function" ? describeFunction(value as AnyFunction) : describeObject(value);
    depth -= 1;
    if (text.length <= inlineLengthMax) return (known.delete(value), text);
    known.set(value, `#${hashOf(text)}`);
    return describe(value);
  };

  const describeAll = (values: Iterable<unknown>): string => {
    let text = "";
    for (const value of values) {
      text += `${describe(value)},`;
      // Many rows can exceed the maximum length of a string.
      if (text.length > 65_536) text = `#${hashOf(text)}`;
    }
    return text;
  };

  const describeFunction = (fn: AnyFunction): string => {
    try {
      const { bytes, broadcasts, live } = captureForHash([fn]);
      return `function${describe(contentOfClosures(bytes, broadcasts))}${describeAll(moduleValuesOf(live, env))}`;
    } catch (thrown) {
      if (!(thrown instanceof RuntimeError)) throw thrown;
      isPartial = true;
      return `function${describe(String(fn))}`;
    }
  };

  const describeObject = (value: object): string => {
    if (Array.isArray(value)) return `[${describeAll(value)}]`;
    const prototype = Object.getPrototypeOf(value) as object | null;
    const fields = (): string => describeAll(Object.entries(value).flatMap((one) => (one[1] === undefined ? [] : one)));
    if (prototype === Object.prototype || prototype === null) return `{${fields()}}`;
    const name = prototype.constructor?.name;
    if (types.isAnyArrayBuffer(value)) return `${name}(${hashOf(new Uint8Array(value))})`;
    if (ArrayBuffer.isView(value))
      return `${name}(${hashOf(new Uint8Array(value.buffer, value.byteOffset, value.byteLength))})`;
    if (types.isDate(value)) return `Date(${value.getTime()})`;
    if (types.isMap(value) || types.isSet(value)) return `${name}(${describeAll(value)})`;
    const packed = packClasses(value);
    if (packed.classes !== undefined && packed.value !== value) return name + describe(packed.value);
    // Classes of values, such as decimals and URLs, show their private fields only as a string.
    return `${name}{${fields()}${describe(typeof value.toString === "function" && (value as URL).toString())}}`;
  };

  return { hash: hashOf(describe(root)), isPartial };
}

function hashOf(content: string | Uint8Array): string {
  return createHash("sha256").update(content).digest("hex").slice(0, 32);
}
