// After a crash, another name is no remedy, because under that the program would repeat all its earlier appends.
import { DatasetError } from "../dataset-error.ts";
import type { Receipt } from "./receipts.ts";

interface EarlierWrite {
  /** The name of the program. */
  readonly name: string;
  readonly id: string;
  readonly receipt: Receipt;
}

function failure({ name }: EarlierWrite, what: string): DatasetError {
  return new DatasetError(
    "write-failed",
    `nothing was written: an earlier run of detachedAs(${JSON.stringify(name)}) ${what}`,
  );
}

export function differsError(earlier: EarlierWrite): DatasetError {
  const { id, receipt } = earlier;
  return failure(
    earlier,
    `has crashed. Its next write to ${receipt.output} differs from this one in its functions, values or input files. ` +
      "To resume, make the write the same again, for example with a fixed date instead of new Date(). " +
      `If the output should get this write in addition to that one, first run: tutti forget ${id}. ` +
      "To prevent this, as in a loop over an inbox, give each write a key with withWriteKey",
  );
}

export function closedError(earlier: EarlierWrite): DatasetError {
  return failure(
    earlier,
    `has made an equal append to ${earlier.receipt.output}, and has closed its driver, so this one may be a retry or new work. ` +
      "For new work, use a new name, or give the write a key with withWriteKey. For a retry, leave the write out of the program",
  );
}

export function fullError(name: string, receiptsMax: number): DatasetError {
  return new DatasetError(
    "write-failed",
    `nothing was written: detachedAs(${JSON.stringify(name)}) has ${receiptsMax} receipts of writes, which is the limit of a name. ` +
      "Continue under a new name, such as one with the month in it, and leave out the writes that are done",
  );
}

export function unknownError(earlier: EarlierWrite): DatasetError {
  const { id, receipt } = earlier;
  const state = receipt.isCommitted
    ? `has committed this write to ${receipt.output}, but its files were changed or removed since`
    : `was interrupted while it committed this write, and ${receipt.output} cannot tell the outcome`;
  return failure(
    earlier,
    `${state}. Check the output. If it has the rows of this write, leave the write out of the program. ` +
      `In both cases keep the name, and first run: tutti forget ${id}`,
  );
}

export function rewrittenError(earlier: EarlierWrite, output: string): DatasetError {
  return failure(
    earlier,
    `has rewritten ${earlier.receipt.output}, which this run has read at an earlier step, so the write to ${output} could get other rows than in an unbroken run. ` +
      "Keep the name, and leave the steps before that rewrite out of the program. To prevent this, write to another place than you read",
  );
}
