import { openConnection, type DownloadConnection } from "./download-connection.ts";
import type { HttpStream } from "./http-client.ts";

/** Connections to one server that wait for their next request. */
const idleMax = 8;
const idle = new Map<string, DownloadConnection[]>();
/** Servers that do not state the length of their answers. Asking them here would only waste a request. */
const withoutLength = new Set<string>();

/**
 * Sends a GET request for a large body. The system writes into large buffers, which reach the reader as they are.
 * `node:http` and undici pass on many small ones, which takes twice the processor time (`npm run bench -- remote`).
 * undefined: the answer does not state its length, so that another client has to read it.
 */
export async function download(url: URL, headers: Readonly<Record<string, string>>): Promise<HttpStream | undefined> {
  const { origin } = url;
  if (withoutLength.has(origin)) return undefined;
  const answer = await send(url, headers);
  if (answer === undefined) withoutLength.add(origin);
  return answer;
}

async function send(url: URL, headers: Readonly<Record<string, string>>): Promise<HttpStream | undefined> {
  const { origin } = url;
  // The server may close a connection that waits.
  const kept = await idle
    .get(origin)
    ?.pop()
    ?.get(url, headers)
    .then(
      (answer) => ({ answer }),
      () => undefined,
    );
  if (kept !== undefined) return kept.answer;
  const connection = openConnection(url, {
    onIdle(one) {
      const others = idle.get(origin) ?? [];
      if (others.length >= idleMax) return false;
      idle.set(origin, [...others, one]);
      return true;
    },
    onClose(one) {
      const others = (idle.get(origin) ?? []).filter((other) => other !== one);
      if (others.length > 0) idle.set(origin, others);
      else idle.delete(origin);
    },
  });
  return await connection.get(url, headers);
}
