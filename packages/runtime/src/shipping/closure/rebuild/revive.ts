import { reviveBroadcast, type Broadcast, type BroadcastShipment } from "../../../broadcast/broadcast.ts";
import { checkArguments } from "../../../call-checks.ts";
import type { AnyFunction } from "../../../core/job.ts";
import { importModules } from "../modules/import-modules.ts";
import { GraphReader } from "./build.ts";
import type { Factories } from "./evaluate.ts";
import { joinGraph, type CapturedValues } from "./template.ts";
import { relocateGraph, type Relocation } from "./relocation.ts";
import { decodeGraph } from "../graph/wire.ts";
import type { DriverWarning } from "../../state/expected-state.ts";

/**
 * Creates functions from the bytes of `captureClosures`, in the same order. It imports the modules that the functions
 * need, builds the captured values, and evaluates the functions. This runs code that came with the bytes. `shipments`
 * are the broadcasts that the functions use.
 * @internal
 */
export async function reviveClosures(
  bytes: Uint8Array,
  shipments: readonly BroadcastShipment[] = [],
): Promise<readonly AnyFunction[]> {
  checkArguments("reviveClosures", arguments, 2);
  const broadcasts = new Map(shipments.map((one) => [one.id, reviveBroadcast(one)]));
  return (await loadClosures(bytes, { broadcasts }, false))();
}

export interface Surroundings {
  /** Broadcasts that this thread has already, by id. */
  readonly broadcasts: ReadonlyMap<string, Broadcast<unknown>>;
  /** Local place of the files that the functions come from. */
  readonly relocation?: Relocation | undefined;
  /** Called for state that may differ from the driver's. */
  readonly warn?: (warning: DriverWarning) => void;
}

/** Imports the modules of some closures. Returns a function that supplies them. A template needs its `variables`. */
export async function loadClosures(
  bytes: Uint8Array,
  { broadcasts, relocation, warn }: Surroundings,
  isTemplate: boolean,
): Promise<(variables?: CapturedValues) => readonly AnyFunction[]> {
  const graph = relocateGraph(decodeGraph(bytes), relocation);
  const namespaces = await importModules(graph.modules);
  const { expected } = graph;
  const comparison = expected && warn && (await import("../../state/compare-state.ts"));
  const factories: Factories = new Map();
  const compare = (reader: GraphReader): void =>
    comparison?.compareState(expected!, { valueAt: (id) => reader.valueAt(id), relocation, warn: warn! });
  // Data that a function fills is compared until it has passed.
  const isLazy = expected?.data.some((data) => data.isLazy) === true;
  let isCompared = false;
  const build = (variables?: CapturedValues): readonly [readonly AnyFunction[], GraphReader] => {
    const reader = new GraphReader({
      ...(variables ? joinGraph(graph, variables) : { graph }),
      namespaces,
      broadcasts,
      factories,
    });
    const functions = reader.read() as readonly AnyFunction[];
    if (!isCompared) compare(reader);
    isCompared = !isLazy;
    return [functions, reader];
  };
  if (isTemplate) return (variables) => build(variables)[0];
  const [functions, reader] = build();
  return isLazy ? () => (compare(reader), functions) : constantly(functions);
}

/** A function of its own, so that the result does not keep the graph alive. */
function constantly(functions: readonly AnyFunction[]): () => readonly AnyFunction[] {
  return () => functions;
}
