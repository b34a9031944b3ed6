import { DatasetError } from "../../base/dataset-error.ts";
import type { FeatureShape } from "./feature-row.ts";
import { denseOf, wrongLengthText, type Vector } from "./vector.ts";

type NumberStep = (inputs: readonly unknown[]) => unknown;

export function assembleStep(): NumberStep {
  return (inputs) => [...inputs];
}

export function fillStep({ value }: { readonly value: number }): NumberStep {
  return (inputs) => (inputs[0] === null || Number.isNaN(inputs[0]) ? value : inputs[0]);
}

export interface ScaleArgs extends FeatureShape {
  /** One for each entry of the feature. */
  readonly means: readonly number[];
  readonly deviations: readonly number[];
}

export function scaleStep({ name, size, means, deviations }: ScaleArgs): NumberStep {
  const scale = (value: number | null, entry: number): number | null =>
    value === null ? null : (value - (means[entry] as number)) / (deviations[entry] as number);
  return (inputs) => {
    if (size === undefined || inputs[0] === null) return scale(inputs[0] as number | null, 0);
    const vector = denseOf(inputs[0] as Vector);
    if (vector.length !== size) throw new DatasetError("invalid-value", wrongLengthText(name, size));
    return vector.map(scale);
  };
}
