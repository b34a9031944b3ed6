// The programs that may fail or cost more than on the previous release. Each entry names the changeset that tells users
// why. An entry that is not needed is an error, so the lists are empty again after a release.

export interface ProgramException {
  /** The title in the output of `npm run test:interop -- releases`, such as `docs/guide/rdd.md, example 2` or `examples/flights`. */
  readonly program: string;
  /** The name of its file in `.changeset`, without `.md`. */
  readonly changeset: string;
  /**
   * The upgrade step as replacements in the program's code, after which it must pass. A program that joins the examples
   * of many doc comments needs it. undefined: it may fail.
   */
  readonly step?: readonly (readonly [before: string, after: string])[];
}

export interface CostException {
  /** The name in the output of `npm run bench -- cost`. */
  readonly program: string;
  readonly changeset: string;
  /** The highest ratio of each figure that may exceed 1.25. */
  readonly ratiosMax: { readonly cpuMs?: number; readonly peakMb?: number; readonly heapMb?: number };
}

export const programExceptions: readonly ProgramException[] = [
  { program: "docs/guide/warnings.md, example 2", changeset: "spelled-values", step: [["01/02/2026", "8%"]] },
  {
    program: "docs/guide/stream-for-years.md, example 4",
    changeset: "streams-lose-no-rows",
    step: [["TUTTI_STREAM_GAP", "TUTTI_OPERATION"]],
  },
];

export const costExceptions: readonly CostException[] = [
  { program: "frame: a shared step in stages", changeset: "data-frames", ratiosMax: { cpuMs: 1.5 } },
  { program: "ties: a ranking window after a join", changeset: "data-frames", ratiosMax: { cpuMs: 2.5 } },
  { program: "ties: late pages of a join", changeset: "data-frames", ratiosMax: { cpuMs: 4, peakMb: 1.8 } },
  { program: "top rows: ten of a wide table", changeset: "data-frames", ratiosMax: { peakMb: 1.5 } },
  { program: "random values: a cached join", changeset: "data-frames", ratiosMax: { cpuMs: 4, peakMb: 2.5 } },
  { program: "hash and xxhash64 of strings", changeset: "data-frames", ratiosMax: { cpuMs: 10, peakMb: 1.6 } },
  { program: "CSV: a loop and a UDF on a wide file", changeset: "reading-and-writing-files", ratiosMax: { cpuMs: 2 } },
  { program: "CSV: dropDuplicates on a wide file", changeset: "data-frames", ratiosMax: { cpuMs: 2.7, heapMb: 1.5 } },
  { program: "capture: many lists", changeset: "function-calls", ratiosMax: { cpuMs: 2, peakMb: 2 } },
  { program: "capture: a large table in a single job", changeset: "function-calls", ratiosMax: { cpuMs: 1.5 } },
  { program: "copies: a map of large buffers", changeset: "function-calls", ratiosMax: { cpuMs: 1.8, peakMb: 1.8 } },
  {
    program: "copies: a captured typed array in process",
    changeset: "function-calls",
    ratiosMax: { cpuMs: 2.5, peakMb: 2.5 },
  },
  { program: "copies: cached rows for hidden code", changeset: "functions-on-rdds", ratiosMax: { cpuMs: 2.3 } },
  {
    program: "stored rows: an RDD that is read twice",
    changeset: "functions-on-rdds",
    ratiosMax: { cpuMs: 3.2, peakMb: 2.8 },
  },
  { program: "stored rows: a histogram", changeset: "functions-on-rdds", ratiosMax: { cpuMs: 2.5, peakMb: 3.5 } },
  { program: "topics: one send at a time", changeset: "topics", ratiosMax: { cpuMs: 4 } },
];
