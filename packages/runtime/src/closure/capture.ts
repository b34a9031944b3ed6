import type { CapturedBroadcast } from "../broadcast/broadcast.ts";
import { RuntimeError } from "../runtime-error.ts";
import type { AnyFunction } from "../core/job.ts";
import { FunctionReader } from "./function-reader.ts";
import type { ClosureGraph, GraphNode, ModuleReference } from "./graph.ts";
import { openFunctionInspector } from "./inspector-session.ts";
import { GraphWriter } from "./walk.ts";
import { encodeGraph } from "./wire.ts";

/** Captured functions, ready to send. */
export interface CapturedClosures {
  /** Input of `reviveClosures`, in this or another thread, process or machine. */
  readonly bytes: Uint8Array;
  /** The modules that must be importable where the functions are revived. */
  readonly modules: readonly ModuleReference[];
  /** Broadcasts that the functions use. Send them before the functions. */
  readonly broadcasts: readonly CapturedBroadcast[];
  /** True if the functions close over nothing but imports and globals, so that another capture would be equal. */
  readonly isConstant: boolean;
}

// One inspector session for the thread's life, because opening one costs more than a hundred captures and an idle one
// costs nothing. The first capture opens it, so programs without closures never have it.
let threadReader: FunctionReader | undefined;

/**
 * Captures functions with all that they close over: variables, the objects and functions that these refer to, classes
 * and imports. Values are a snapshot of this moment. Functions of one call keep sharing the objects that they share.
 *
 * Two functions that share a `let` have separate copies after they travelled. `process` and other globals are those of
 * the worker. The worker imports modules again, and defines classes again, static blocks included, before their static
 * members get the captured values.
 *
 * Synchronous. It takes about 100 µs for each function, and some milliseconds for the first function of a file. Throws
 * a RuntimeError with the code `cannot-travel` if something cannot be sent. Its `refusal` says why and where.
 *
 * ```ts
 * import { captureClosures, reviveClosures } from "@tutti/runtime";
 *
 * const factor = 3;
 * const { bytes } = captureClosures([(x: number) => x * factor]);
 * const [triple] = await reviveClosures(bytes); // here, on another thread, or on another machine
 * console.log((triple as (x: number) => number)(2)); // => 6
 * ```
 */
export function captureClosures(functions: readonly AnyFunction[]): CapturedClosures {
  const { graph, broadcasts } = graphOf(functions);
  return { bytes: encodeGraph(graph), modules: graph.modules, broadcasts, isConstant: isConstant(graph) };
}

/** Throws if `captureClosures` would throw. For executors in this process, which run the functions as they are. */
export function checkClosures(functions: readonly AnyFunction[]): void {
  graphOf(functions);
}

function graphOf(functions: readonly AnyFunction[]): { graph: ClosureGraph; broadcasts: CapturedBroadcast[] } {
  for (const fn of functions) {
    if (typeof fn !== "function") throw new RuntimeError("invalid-argument", `Expected a function, got ${typeof fn}`);
  }
  threadReader ??= new FunctionReader(openFunctionInspector());
  const writer = new GraphWriter(threadReader);
  const graph = writer.write(functions);
  return { graph, broadcasts: [...writer.broadcasts.values()] };
}

function isConstant({ nodes }: ClosureGraph): boolean {
  return nodes.every((node) => {
    switch (node.kind) {
      case "function":
        return (
          node.properties.length === 0 &&
          node.captures.every(([, slot]) => Array.isArray(slot) && isShared(nodes[slot[0]]))
        );
      case "import":
      case "loader":
      case "intrinsic":
        return true;
      default:
        return false;
    }
  });
}

/** True if every copy of the function finds the value by itself. */
function isShared(node: GraphNode | undefined): boolean {
  return node?.kind === "import" || node?.kind === "loader" || node?.kind === "intrinsic";
}
