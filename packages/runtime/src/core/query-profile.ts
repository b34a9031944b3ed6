/** An operator in the plan of a query, or the heading of a part of the query. */
export interface PlanLine {
  /** 0 for a heading, such as `stage 1, 4 tasks`. The inputs of an operator follow it, one level deeper. */
  readonly depth: number;
  /** The operator, with the program's names for columns, files and functions. A long text is cut. */
  readonly text: string;
  /** Rows that it has produced, in all tasks. undefined: the line is a heading, or the operator was not measured. */
  readonly rowCount?: number;
  /** Its own time without that of its inputs, summed over all threads and tasks. */
  readonly ms?: number;
}

/** The time that a query has spent in one JavaScript function. */
export interface FunctionTime {
  /** Name of the function. */
  readonly name: string;
  /** Number of rows for which it was called. */
  readonly rowCount: number;
  /** The sum over all calls. It is a part of the time of the operators that call the function. */
  readonly ms: number;
}

/** A query's time, divided among its operators and functions. */
export interface QueryProfile {
  /** The tree of operators, each before its inputs. It has rows and times once the engine has finished a part. */
  readonly plan: readonly PlanLine[];
  /** The UDFs, the slowest first. */
  readonly functions: readonly FunctionTime[];
}
