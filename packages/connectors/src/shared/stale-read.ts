import { DatasetError, type TableRead } from "@tutti/dataset";
import { warnOnce } from "@tutti/stdx";

/** Reports that a table has changed since a write has read it. Throws unless the program has cached the old rows. */
export function reportStaleRead(table: string, { isCached }: TableRead): void {
  if (isCached)
    return warnOnce(
      "TUTTI_STALE_DATA",
      `${table} has changed since its rows were cached, and this write may undo that change; call unpersist() first to read it again`,
    );
  const what = `${table} was not written because of a conflict: other writes have changed its rows since the query read them`;
  throw new DatasetError("write-failed", `${what}; create the frame again, and repeat the write`, { isConflict: true });
}
