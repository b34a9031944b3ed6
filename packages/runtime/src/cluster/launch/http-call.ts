import type { RequestOptions } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { sendHttp, type HttpBody, type HttpResponse } from "@tutti/stdx/http";

export interface HttpResult extends Omit<HttpResponse, "body"> {
  readonly text: string;
}

const silenceMsMax = 30_000;

/** As in Kubernetes' client-go. */
const retriesMax = 10;

/** A server that asks for a longer pause gets no retry, because nothing could end the wait. */
const pauseSecondsMax = 30;

/**
 * Sends a request, and follows no redirect. It repeats the request if the server asks for that, and a GET if its
 * connection is reset.
 */
export async function httpCall(url: URL, options: RequestOptions, body: HttpBody = ""): Promise<HttpResult> {
  for (let retryCount = 0; retryCount < retriesMax; retryCount += 1) {
    const result = await send(url, options, body).catch((thrown: NodeJS.ErrnoException) => {
      if (options.method !== "GET" || thrown.code !== "ECONNRESET") throw thrown;
    });
    const pauseSeconds = result === undefined ? 1 : pauseSecondsOf(result);
    if (result !== undefined && pauseSeconds > pauseSecondsMax) return result;
    await delay(1000 * pauseSeconds);
  }
  return await send(url, options, body);
}

/** Returns how long to wait before a retry. Infinity: the response is final. */
function pauseSecondsOf({ status, headers, text: body }: HttpResult): number {
  const asked = /^\d+$/.test(headers["retry-after"] ?? "") ? Number(headers["retry-after"]) : undefined;
  // Concurrent creations in Kubernetes conflict on the quota of their namespace. `AlreadyExists` is final.
  if (status === 409 && /"reason":\s*"Conflict"/.test(body)) return Math.random() / 2;
  if (status === 429) return asked ?? 1;
  return status >= 500 ? (asked ?? Infinity) : Infinity;
}

async function send(url: URL, options: RequestOptions, body: HttpBody): Promise<HttpResult> {
  const { body: content, ...head } = await sendHttp(url, { ...options, body, silenceMsMax });
  return { ...head, text: content.toString() };
}
