import { checkLength, isSparse, type Vector } from "./vector.ts";

/** A feature of a model. */
export interface FeatureShape {
  readonly name: string;
  /** Length of a vector. undefined: the feature is a number. */
  readonly size: number | undefined;
}

/** The entries of a row's features that are not 0, in ascending order. Each `read` replaces them. */
export class FeatureRow {
  /** Number of entries, with the zeros. */
  readonly width: number;
  readonly indices: Int32Array;
  /** NULL becomes NaN. */
  readonly values: Float64Array;
  count = 0;
  /** True if an entry is NULL or NaN. */
  hasMissing = false;
  readonly #shapes: readonly FeatureShape[];

  constructor(shapes: readonly FeatureShape[]) {
    this.#shapes = shapes;
    this.width = shapes.reduce((sum, { size = 1 }) => sum + size, 0);
    this.indices = new Int32Array(this.width);
    this.values = new Float64Array(this.width);
  }

  /** Reads a value for each feature. Returns false if an entry is NULL or NaN. */
  read(features: readonly unknown[]): boolean {
    this.count = 0;
    this.hasMissing = false;
    let first = 0;
    for (let feature = 0; feature < this.#shapes.length; feature += 1) {
      const { name, size } = this.#shapes[feature] as FeatureShape;
      if (size === undefined) this.#add(first, features[feature] as number | null);
      else this.#addVector(features[feature] as Vector | null, first, size, name);
      first += size ?? 1;
    }
    return !this.hasMissing;
  }

  #addVector(vector: Vector | null, first: number, size: number, name: string): void {
    if (vector === null) {
      for (let at = 0; at < size; at += 1) this.#add(first + at, null);
      return;
    }
    checkLength(vector, size, name);
    if (isSparse(vector)) {
      const { indices, values } = vector;
      for (let at = 0; at < indices.length; at += 1) this.#add(first + (indices[at] as number), values[at] as number);
    } else for (let at = 0; at < size; at += 1) this.#add(first + at, vector[at] as number | null);
  }

  #add(index: number, given: number | null): void {
    if (given === 0) return;
    const value = given ?? Number.NaN;
    if (Number.isNaN(value)) this.hasMissing = true;
    this.indices[this.count] = index;
    this.values[this.count] = value;
    this.count += 1;
  }
}
