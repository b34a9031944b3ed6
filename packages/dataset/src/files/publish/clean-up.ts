import { warnLate } from "@tutti/stdx";
import { DatasetError } from "../../base/dataset-error.ts";

/** Waits for work that does not decide the outcome of a write. A failure is a warning, because a retry would repeat the rows. */
export async function cleanUp(work: Promise<unknown> | undefined): Promise<void> {
  await work?.catch((thrown: unknown) => {
    warnLate(
      "TUTTI_OPERATION",
      `the cleanup after a write has failed, which changes no rows: ${DatasetError.from(thrown).plainMessage}`,
    );
  });
}
