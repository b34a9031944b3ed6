// Many functions change their accumulator, so each task and each key starts with its own clone of the zero value.
import { cloneValue, packClasses, packValue, type PackedValue } from "@tutti/runtime/internal";
import { DatasetError } from "../base/dataset-error.ts";
import { shorten } from "../base/shorten.ts";
import { createTaskRegistry } from "../base/queries/task-registry.ts";

/** Checks a zero value, and returns it as data that a stage can carry. */
export function packZero(operation: string, zero: unknown): PackedValue {
  const { value } = packClasses(zero);
  if (!isPlain(value) || !isSerializable(value)) {
    const what = "numbers, strings, arrays, plain objects, Map, Set, Date or typed arrays";
    throw new DatasetError(
      "invalid-argument",
      `${operation}: the initial value must be plain data (${what}), got ${shorten(zero)}; a class needs registerClass`,
    );
  }
  return packValue(zero, `the initial value of ${operation}`);
}

/** False for a value with a function, a symbol or a proxy inside. */
function isSerializable(value: unknown): boolean {
  try {
    structuredClone(value);
    return true;
  } catch (thrown) {
    if ((thrown as Error).name === "DataCloneError") return false;
    throw thrown;
  }
}

function isPlain(value: unknown): boolean {
  if (typeof value === "function" || typeof value === "symbol") return false;
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value)) return true;
  const prototypes: unknown[] = [null, Object.prototype, Array.prototype, Map.prototype, Set.prototype, Date.prototype];
  return prototypes.includes(Object.getPrototypeOf(value));
}

const cloning = createTaskRegistry<typeof cloneValue | undefined>("tutti.dataset.cloneZero");

export function registerCloneZero(): void {
  cloning.register(cloneValue);
}

/** Returns `cloneValue` in a form for the functions of tasks. */
export function zeroMaker(zero: PackedValue): () => unknown {
  const { value } = zero;
  if (typeof value !== "object") return () => value;
  const { find } = cloning;
  return () => {
    const clone = find();
    return clone === undefined ? structuredClone(zero.value) : clone(zero);
  };
}
