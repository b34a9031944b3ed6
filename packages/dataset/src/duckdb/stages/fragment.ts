import type { FileForm } from "../write/file-form.ts";
import type { Schema } from "../../plan/types/data-type.ts";
import type { BranchProfile } from "../profile/task-profile.ts";
import type { Staging } from "../tables/stage-rows.ts";
import type { SentCode } from "../tables/store-code.ts";
import type { StoredLeaf } from "../stored/stored-rows-sql.ts";
import type { TaskOptions } from "./engine-options.ts";
import type { RemotePart } from "./remote-part.ts";
import type { JsSignature } from "../../plan/functions/user-functions.ts";

/** The program of the tasks of one stage: plain data from the driver. Its texts are SQL. */
export interface FragmentProgram extends TaskOptions {
  /** Version of the driver's engine. Tasks refuse to run on another one. */
  readonly engineVersion: string;
  readonly branches: readonly FragmentBranch[];
  readonly output: FragmentOutput;
  /** Converts columns of slices that Parquet cannot keep. undefined: there are none. */
  readonly parquetColumns?: string;
  /** JavaScript functions that the texts call, in the order of the stage's closures. */
  readonly functions: readonly JsSignature[];
}

export interface FragmentBranch {
  /** First partition of this branch in the stage. */
  readonly first: number;
  readonly partitionCount: number;
  /** The query, and its variant for decimals that overflow in the engine's narrow types. */
  readonly query: string;
  readonly wideQuery: string;
  /** Partial aggregates alone: see {@link UnreducedQuery}. */
  readonly unreduced?: UnreducedQuery;
  /** True if the rows are cheap to compute again: see {@link DeferredSlice}. */
  readonly mayDefer: boolean;
  /** The name by which the query reads the task's part of a leaf. The part itself is the task's own argument. */
  readonly leafName?: string;
  /** Set if the leaf is a table whose splits a function reads. */
  readonly table?: { readonly reader: SentCode; readonly columns: Schema };
  readonly reads: readonly FragmentRead[];
  /** undefined: nobody shows the profile of the query. */
  readonly profile?: BranchProfile;
}

/** Alternative to a partial aggregate. The task runs it if nearly all keys of the first rows differ. */
export interface UnreducedQuery {
  readonly keys: string;
  readonly query: string;
  readonly wideQuery: string;
}

/** An input that arrives as blocks: Parquet files in pieces. */
export interface FragmentRead {
  readonly name: string;
  /** Position among the inputs of the stage. */
  readonly input: number;
  /** A query with the same columns and no rows. */
  readonly empty: string;
  /** Restores columns that Parquet cannot keep. undefined: there are none. */
  readonly columns?: string;
  /** Set if the blocks are a partition of stored rows. */
  readonly stored?: StoredLeaf;
}

export type FragmentOutput =
  /** Files in the pending directory of an output. The driver commits those of the successful attempts. */
  | { readonly kind: "files"; readonly form: FileForm; readonly directory: string }
  /** Rows for the sink of a table. The driver commits the results of the successful attempts. */
  | { readonly kind: "table"; readonly staging: Staging<SentCode> }
  | { readonly kind: "gather"; readonly columns: string }
  /** `slice`: an SQL expression for the slice of a row. */
  | { readonly kind: "slices"; readonly columns: string; readonly slice: string; readonly sliceCount: number }
  /** The task returns evenly distributed values of the SQL expression `key`. */
  | { readonly kind: "sample"; readonly key: string }
  /**
   * The slice of a row is the number of bounds up to its key. The bounds are chosen from the sampled keys of an input.
   */
  | {
      readonly kind: "range";
      readonly columns: string;
      readonly key: string;
      readonly bounds: string;
      readonly sliceCount: number;
    };

/** A task's own part of a leaf. */
export interface LeafPart {
  /** undefined: the task reads a split, or the driver sends the rows as blocks of an input. */
  readonly query?: string;
  readonly split?: { readonly part: unknown };
  /** Set if the query reads files in other stores. */
  readonly remote?: RemotePart | undefined;
}
