import { createReadStream } from "node:fs";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { RequestOptions } from "node:https";
import { text } from "node:stream/consumers";

/** A string, or the content of a local file. */
export type HttpBody = string | { readonly file: string };

export interface HttpResult {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

const silenceMsMax = 30_000;

/** Sends a request, and follows no redirect. `fetch` takes no certificate authority, and fails on the status 100 of Hadoop's DataNodes. */
export async function httpCall(url: URL, options: RequestOptions, body: HttpBody = ""): Promise<HttpResult> {
  const { request } = url.protocol === "https:" ? await import("node:https") : await import("node:http");
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const sending = request(url, { ...options, timeout: silenceMsMax }, resolve).on("error", reject);
    sending.on("timeout", () => sending.destroy(new Error(`no response for ${silenceMsMax} ms`)));
    if (typeof body === "string") sending.end(body);
    else {
      const file = createReadStream(body.file).on("error", (error) => sending.destroy(error));
      file.pipe(sending).on("close", () => file.destroy());
    }
  });
  return { status: response.statusCode ?? 0, headers: response.headers, text: await text(response) };
}
