import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import { checkVersion, modelVersion, type ModelData } from "./create-model.ts";
import type { AddedBy, Estimator, FitOptions, Model, ModelOf, NeededBy, WithColumns } from "./stage.ts";
import { checkFitOptions } from "./ml-options.ts";

/** Columns that a frame needs for all stages, without those that earlier stages add. */
type NeededByAll<T> = T extends readonly [infer First, ...infer Rest]
  ? NeededBy<First> & Omit<NeededByAll<Rest>, keyof AddedBy<ModelOf<First>>>
  : unknown;

type AddedByAll<T, A = unknown> = T extends readonly [infer First, ...infer Rest]
  ? AddedByAll<Rest, WithColumns<A, AddedBy<ModelOf<First>>>>
  : A;

type ModelsOf<T extends readonly unknown[]> = { readonly [I in keyof T]: ModelOf<T[I]> };

/** Plain data of a {@link PipelineModel}. */
export interface PipelineModelData extends ModelData {
  readonly kind: "pipeline";
  /** Data of each stage. `null`: the stage is a transformer, which has no data. */
  readonly stages: readonly unknown[];
}

/** The models of a pipeline, in order. */
export interface PipelineModel<T extends readonly unknown[]> extends Model<
  NeededByAll<ModelsOf<T>>,
  AddedByAll<T>,
  PipelineModelData
> {
  readonly stages: ModelsOf<T>;
}

/** An estimator of several stages: estimators and transformers. Each stage gets the columns that earlier stages add. */
export type Pipeline<T extends readonly unknown[]> = Estimator<NeededByAll<T>, PipelineModel<T>>;

/** An estimator or a transformer. */
export type Stage =
  | {
      readonly fit: (frame: never, options?: FitOptions) => Promise<unknown>;
      readonly load: (data: unknown) => unknown;
    }
  | { readonly transform: (frame: never) => unknown };

interface AnyStage {
  readonly fit?: (frame: unknown, options: FitOptions) => Promise<AnyModel>;
  readonly load?: (data: unknown) => AnyModel;
  readonly transform?: (frame: unknown) => unknown;
}
interface AnyModel {
  readonly transform: (frame: unknown) => unknown;
  readonly toJSON?: () => unknown;
}

/** Joins estimators and transformers to one estimator. */
export function createPipeline<const T extends readonly Stage[]>(...stages: T): Pipeline<T> {
  const wrong = stages.find((stage) => !isStage(stage));
  if (stages.length === 0 || wrong !== undefined)
    throw new DatasetError(
      "invalid-argument",
      `createPipeline: expected one or more estimators or transformers, got ${shorten(wrong)}`,
    );
  const all = stages as readonly unknown[] as readonly AnyStage[];
  const pipeline = {
    async fit(frame: unknown, options: FitOptions = {}): Promise<unknown> {
      checkFitOptions("fit", options);
      const models: AnyModel[] = [];
      let current = frame;
      for (const stage of all) {
        const model = stage.fit === undefined ? (stage as AnyModel) : await stage.fit(current, options);
        models.push(model);
        current = model.transform(current);
      }
      return modelOf(models);
    },
    load(data: unknown): unknown {
      const { kind, stages: parts } = (data ?? {}) as Partial<PipelineModelData>;
      if (kind !== "pipeline" || !Array.isArray(parts) || parts.length !== all.length)
        throw new DatasetError(
          "invalid-argument",
          `load: expected the data of a pipeline with ${all.length} stages, got ${shorten(data)}`,
        );
      checkVersion(data as PipelineModelData);
      return modelOf(all.map((stage, index) => stage.load?.(parts[index]) ?? (stage as AnyModel)));
    },
  };
  return pipeline as unknown as Pipeline<T>;
}

function isStage(stage: unknown): boolean {
  const { fit, load, transform } = (stage ?? {}) as AnyStage;
  return typeof transform === "function" || (typeof fit === "function" && typeof load === "function");
}

function modelOf(stages: readonly AnyModel[]): unknown {
  return Object.freeze({
    stages,
    transform: (frame: unknown) => stages.reduce((current, stage) => stage.transform(current), frame),
    toJSON: (): PipelineModelData => ({
      version: modelVersion,
      kind: "pipeline",
      stages: stages.map((stage) => stage.toJSON?.() ?? null),
    }),
  });
}
