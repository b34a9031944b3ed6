import { chmodSync, existsSync } from "node:fs";
import type { ObjectServer } from "../../../dataset/test/files/s3/serve-objects.ts";
import type { Trait } from "./writers.ts";

export interface Place {
  /** A bucket, or a directory whose name selects a behavior of `volumes.c`. */
  readonly root: string;
  readonly store?: Partial<Pick<ObjectServer, "fail" | "ignoresConditions">>;
  /** The towns of each write. Default: {@link cases}. */
  readonly writes?: readonly (readonly string[])[];
  /** Returns the cause with which a write must fail. false: it must succeed. */
  readonly rejects?: (has: (trait: Trait) => boolean, index: number) => RegExp | false;
  /** The maximum size of each row. */
  readonly noteBytes?: number;
  readonly warning?: RegExp;
  /** Runs before each write. Returns the function that undoes it. */
  readonly prepare?: (output: string) => () => void;
  /** The writers that run for each change. */
  readonly sample: readonly string[];
}

/** The second write has another spelling than the first, and the third has both. */
function spellings(one: string, other: string): readonly (readonly string[])[] {
  return [
    [one, "Linz"],
    [other, "Linz", "Wels"],
    [one, other],
  ];
}

export const cases: readonly (readonly string[])[] = spellings("Graz", "GRAZ");

const folded: Pick<Place, "root" | "rejects"> = {
  root: "folded",
  rejects: (has, index) => has("folders") && index >= (has("inPlace") ? 1 : 2) && /ignores case or Unicode/,
};

export const places: Readonly<Record<string, Place>> = {
  "an ordinary disk": { root: "traced", sample: ["append", "overwrite", "INSERT OVERWRITE", "Delta"] },
  "a disk that ignores case": { ...folded, sample: ["append", "Delta"] },
  "a disk that ignores normalization": {
    ...folded,
    writes: spellings("K\u00f6ln", "Ko\u0308ln"),
    sample: ["dynamic overwrite"],
  },
  "a disk without hard links": {
    root: "linkless",
    rejects: (has) => has("log") && /no hard links/,
    sample: ["dynamic overwrite"],
  },
  "a disk whose renames fail briefly": { root: "busy", sample: ["single file"] },
  "a disk with a read-only partition": {
    root: "plain",
    rejects: (has, index) => (has("inPlace") || has("replaces")) && index === 1 && /permission denied/,
    writes: cases.slice(0, 2),
    prepare(output) {
      const partition = `${output}/town=Linz`;
      if (!existsSync(partition)) return () => undefined;
      chmodSync(partition, 0o555);
      return () => chmodSync(partition, 0o755);
    },
    sample: ["INSERT INTO"],
  },
  "an ordinary bucket": { root: "s3://ordinary", sample: [] },
  "a bucket that ignores conditions": {
    root: "s3://ignores-conditions",
    store: { ignoresConditions: true },
    warning: /ignores conditional writes/,
    sample: ["RDD"],
  },
  "a bucket that rejects conditions": {
    root: "s3://rejects-conditions",
    store: { fail: ({ headers }) => ("if-none-match" in headers ? [501, "NotImplemented"] : undefined) },
    rejects: (has) => !has("single") && /rejects conditional writes/,
    sample: ["RDD"],
  },
  "a bucket without the right to delete": {
    root: "s3://without-deletes",
    store: { fail: ({ method }) => (method === "DELETE" ? [403, "AccessDenied"] : undefined) },
    rejects: (has, index) => (has("moves") || (has("replaces") && index > 0)) && /s3:DeleteObject/,
    warning: /cleanup/,
    sample: ["append", "overwrite", "single file"],
  },
  "a bucket that requires equal parts": {
    root: "s3://equal-parts",
    writes: [Array.from({ length: 400 }, () => "Graz")],
    noteBytes: 150_000,
    sample: [],
  },
};
