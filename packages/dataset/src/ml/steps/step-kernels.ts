import { forestStep } from "./forest-step.ts";
import { labelIndexStep, oneHotStep } from "./label-steps.ts";
import { bisectStep, classStep, linearStep, nearestStep, normalStep, shareStep, thresholdStep } from "./model-steps.ts";
import { assembleStep, bucketStep, fillStep, normalizeStep, scaleStep, weighStep } from "./number-steps.ts";
import { recommendStep } from "./recommend-step.ts";
import { countStep, hashingStep, nGramsStep, stopWordsStep, tfIdfStep, wordsStep } from "./text-steps.ts";

/** Computes the output of a step from its inputs, any of which may be null. It must not keep the array. */
export type StepFunction = (inputs: readonly unknown[]) => unknown;

/** Each kernel gets plain data, and returns the function for rows. Kernels do not import frames. */
interface StepKernels {
  readonly assemble: typeof assembleStep;
  readonly bisect: typeof bisectStep;
  readonly bucket: typeof bucketStep;
  readonly class: typeof classStep;
  readonly count: typeof countStep;
  readonly fill: typeof fillStep;
  readonly forest: typeof forestStep;
  readonly hashing: typeof hashingStep;
  readonly labelIndex: typeof labelIndexStep;
  readonly linear: typeof linearStep;
  readonly nearest: typeof nearestStep;
  readonly nGrams: typeof nGramsStep;
  readonly normal: typeof normalStep;
  readonly normalize: typeof normalizeStep;
  readonly oneHot: typeof oneHotStep;
  readonly recommend: typeof recommendStep;
  readonly scale: typeof scaleStep;
  readonly share: typeof shareStep;
  readonly stopWords: typeof stopWordsStep;
  readonly tfIdf: typeof tfIdfStep;
  readonly threshold: typeof thresholdStep;
  readonly weigh: typeof weighStep;
  readonly words: typeof wordsStep;
}

const stepKernels: StepKernels = {
  assemble: assembleStep,
  bisect: bisectStep,
  bucket: bucketStep,
  class: classStep,
  count: countStep,
  fill: fillStep,
  forest: forestStep,
  hashing: hashingStep,
  labelIndex: labelIndexStep,
  linear: linearStep,
  nearest: nearestStep,
  nGrams: nGramsStep,
  normal: normalStep,
  normalize: normalizeStep,
  oneHot: oneHotStep,
  recommend: recommendStep,
  scale: scaleStep,
  share: shareStep,
  stopWords: stopWordsStep,
  tfIdf: tfIdfStep,
  threshold: thresholdStep,
  weigh: weighStep,
  words: wordsStep,
};

export type StepName = keyof StepKernels;
export type StepArgs<K extends StepName> = Parameters<StepKernels[K]>[0];

export function openStep(name: StepName, args: unknown): StepFunction {
  return (stepKernels[name] as (args: unknown) => StepFunction)(args);
}
