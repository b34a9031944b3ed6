import { createColumn } from "./column-handle.ts";

/** Returns an object that has a column for every name. The analyzer checks if the frame has it. */
export function columnsProxy(side: "left" | "right" | undefined): unknown {
  return new Proxy(Object.freeze(Object.create(null)), {
    get: (_, name) =>
      typeof name === "string"
        ? createColumn({ kind: "column", path: [name], ...(side === undefined ? {} : { side }) })
        : undefined,
  });
}
