import { DatasetError } from "../../base/dataset-error.ts";
import type { FeatureBlocks } from "./feature-blocks.ts";
import { emptyFrame } from "./read-moments.ts";

/** More values are numbers to predict, not classes. */
const classesMax = 1000;

/** Returns the different values of the last column, in ascending order. A single one is an error. */
export async function readClasses(blocks: FeatureBlocks): Promise<readonly number[]> {
  const parts = await blocks.run("classes", { valuesMax: classesMax });
  const classes = [...new Set(parts.flatMap((part) => [...part]))].toSorted((a, b) => a - b);
  const [first] = classes;
  if (first === undefined) throw emptyFrame(blocks.names);
  if (classes.length > classesMax)
    throw badLabel(
      blocks,
      `has more than ${classesMax} distinct values, which is too many classes; use a regression model`,
    );
  if (classes.length > 1) return classes;
  throw badLabel(
    blocks,
    `has only one class (${first}), but a classifier requires at least two; check the filters on the input`,
  );
}

/** Checks that the last column has the values 0 and 1, each in at least one row. */
export async function checkTwoClasses(blocks: FeatureBlocks): Promise<void> {
  const third = (await readClasses(blocks)).find((value) => value !== 0 && value !== 1);
  if (third === undefined) return;
  throw badLabel(
    blocks,
    `must contain only 0 and 1 for binary classification, got ${third}; replace it with a condition, such as c.label.eq(…)`,
  );
}

function badLabel({ names }: FeatureBlocks, reason: string): DatasetError {
  return new DatasetError("invalid-value", `column ${JSON.stringify(names.at(-1))} ${reason}`);
}
