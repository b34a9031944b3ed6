import type { FunctionTime, PlanLine, QueryProfile } from "@tutti/runtime";

/** Further lines of a plan are left out. */
export const planLinesMax = 200;

interface Part {
  readonly title: string;
  readonly lines: readonly PlanLine[];
  /** The number of tasks or statements that have had this tree. */
  readonly runCount: number;
  readonly noun: "task" | "run";
}

/** Adds up the profile of one query from those of its statements and tasks. */
export class QueryProfiler {
  /** By title and tree. The engine may choose another tree for some tasks of a stage. */
  readonly #parts: Map<string, Part> = new Map();
  readonly #functions: Map<string, FunctionTime> = new Map();
  readonly #onChange: () => void;
  #lineCount: number = 0;
  /** undefined: a part has changed. */
  #plan: readonly PlanLine[] | undefined = [];

  constructor(onChange: () => void = () => undefined) {
    this.#onChange = onChange;
  }

  /** Sets the plan to show until the engine has measured a part. */
  setPlanned(lines: readonly PlanLine[]): void {
    if (this.#parts.size > 0) return;
    this.#plan = limited([{ depth: 0, text: "as planned, without measures" }, ...lines]);
    this.#onChange();
  }

  /** `lines`: the operators of one statement or task, from depth 1. */
  addPart(title: string, lines: readonly PlanLine[], noun: Part["noun"] = "run"): void {
    // The tasks of a stage differ in their literals, such as the numbers of their rows.
    const key = [title, ...lines.map(({ depth, text }) => `${depth}${text.replaceAll(/\d+/g, "")}`)].join("\n");
    const known = this.#parts.get(key);
    if (lines.length === 0 || (known === undefined && this.#lineCount > planLinesMax)) return;
    if (known === undefined) this.#lineCount += lines.length + 1;
    const sums = known?.lines.map((line, index) => sumOf(line, lines[index])) ?? lines;
    this.#parts.set(key, { title, noun, lines: sums, runCount: (known?.runCount ?? 0) + 1 });
    this.#plan = undefined;
    this.#onChange();
  }

  /** Functions with one name count as one. */
  addFunction({ name, rowCount, ms }: FunctionTime): void {
    const known = this.#functions.get(name) ?? { rowCount: 0, ms: 0 };
    this.#functions.set(name, { name, rowCount: known.rowCount + rowCount, ms: known.ms + ms });
    this.#onChange();
  }

  /** Its `plan` stays the same object until it changes. */
  read(): QueryProfile {
    this.#plan ??= limited([...this.#parts.values()].flatMap((part) => [headingOf(part), ...part.lines]));
    return { plan: this.#plan, functions: [...this.#functions.values()].sort((left, right) => right.ms - left.ms) };
  }
}

function sumOf(line: PlanLine, { rowCount = 0, ms = 0 }: Partial<PlanLine> = {}): PlanLine {
  return { ...line, rowCount: (line.rowCount ?? 0) + rowCount, ms: (line.ms ?? 0) + ms };
}

function headingOf({ title, runCount, noun }: Part): PlanLine {
  const count = noun === "run" && runCount === 1 ? "" : `, ${runCount} ${noun}${runCount === 1 ? "" : "s"}`;
  return { depth: 0, text: title + count };
}

function limited(lines: readonly PlanLine[]): readonly PlanLine[] {
  if (lines.length <= planLinesMax) return lines;
  return [...lines.slice(0, planLinesMax), { depth: 0, text: "further operators are left out" }];
}
