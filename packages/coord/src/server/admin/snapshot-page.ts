import { snapshotFileName } from "../../core/apache/snapshot-file.ts";
import { authenticate } from "../../pipeline/authenticate.ts";
import type { ServerContext } from "../server-context.ts";
import { createBackup } from "./create-backup.ts";
import type { HttpPage, PageRequest } from "./http-port.ts";

/** True if the request has the header `Authorization: digest super:password` with the superuser's password. */
function isSuper({ options, pipeline }: ServerContext, authorization: string): boolean {
  const [, scheme = "", credential = ""] = /^(\S+)\s+(.+)$/.exec(authorization) ?? [];
  const request = { authType: 0, scheme, auth: new TextEncoder().encode(credential) };
  const ids = authenticate(request, [], {
    superDigest: options.superDigest,
    digestOf: (clear) => pipeline.environment.digestOf(clear),
  });
  return ids?.some((id) => id.scheme === "super") === true;
}

/**
 * Returns a backup as a snapshot file, which ZooKeeper and `tutti-coord import` can read. The request is the same as in
 * ZooKeeper 3.9. Only the superuser may do this.
 */
export async function snapshotPage(
  context: ServerContext,
  { authorization, signal }: PageRequest,
): Promise<HttpPage | undefined> {
  if (authorization === undefined)
    return { status: 401, type: "text/plain", body: "superuser authentication required\n" };
  if (!isSuper(context, authorization))
    return { status: 403, type: "text/plain", body: "superuser authentication required\n" };
  const backup = await createBackup(context.pipeline.machine, signal);
  if (backup === undefined) return undefined;
  const { lastZxid, chunks } = backup;
  const name = snapshotFileName(lastZxid);
  return {
    type: "application/octet-stream",
    body: Buffer.concat(chunks),
    headers: {
      last_zxid: `0x${lastZxid.toString(16)}`,
      "content-disposition": `attachment; filename="${name}"`,
    },
  };
}
