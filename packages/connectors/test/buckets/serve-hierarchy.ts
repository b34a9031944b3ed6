import { callHttp } from "../../../dataset/src/files/http/http-client.ts";
import { serveReplies, type Reply, type ReplyServer } from "../../../dataset/test/files/buckets/serve-replies.ts";

/**
 * Adds the rules of a hierarchical namespace to Azurite, which has none: each blob has its parent directories, only an empty directory can
 * be deleted, and no name ends with a slash. Requests need a shared access signature.
 */
export function serveHierarchy(azurite: string, signature: string): Promise<ReplyServer> {
  const names = new Set<string>();
  const folder = { "x-ms-blob-type": "BlockBlob", "x-ms-meta-hdi_isfolder": "true" };
  let last: Promise<unknown> = Promise.resolve();
  return serveReplies(({ method, url: { pathname, search, origin }, headers, body }) => {
    const forward = async (): Promise<Reply> => {
      if (pathname.endsWith("/")) return [400, "", { "x-ms-error-code": "InvalidUri" }];
      if (method === "DELETE" && [...names].some((name) => name.startsWith(`${pathname}/`)))
        return [409, "", { "x-ms-error-code": "DirectoryIsNotEmpty" }];
      const parts = method === "PUT" ? pathname.split("/") : [];
      // The first parts are the account and the container.
      for (const parent of parts.map((_, count) => parts.slice(0, count).join("/")).slice(4)) {
        if (!names.has(parent))
          await callHttp(`${azurite}${parent}?${signature}`, { method, headers: folder, body: "" });
        names.add(parent);
      }
      const own = Object.entries(headers).flatMap(([name, value]) =>
        name === "host" ? [] : [[name, String(value).replace(origin, azurite)] as const],
      );
      const response = await callHttp(azurite + pathname + search, { method, headers: Object.fromEntries(own), body });
      if (response.status < 300 && method === "PUT") names.add(pathname);
      if (response.status < 300 && method === "DELETE") names.delete(pathname);
      return [response.status, response.body, response.headers];
    };
    const turn = last.then(forward);
    last = turn.catch(() => undefined);
    return turn;
  });
}
