import { createServer, type ServerHttp2Session } from "node:http2";
import { createSecureServer } from "node:http2";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { Code, ConnectError, type HandlerContext, type ServiceImpl } from "@connectrpc/connect";
import { connectNodeAdapter } from "@connectrpc/connect-node";
import { rowsToArrow } from "../../src/spark/rows-to-arrow.ts";
import { SparkConnectService, type ExecutePlanResponseSchema } from "@tutti/spark-wire/base";
import { ErrorInfoSchema } from "@tutti/spark-wire/error_info";

export type ResponseInit = MessageInitShape<typeof ExecutePlanResponseSchema>;

type Service = Partial<ServiceImpl<typeof SparkConnectService>>;

/** A server without Java that speaks Spark's protocol, and has the faults that a test wants. */
export interface PlayedServer {
  readonly address: string;
  /** Names of the methods that were called, in order. */
  readonly calls: string[];
  /** Headers of the latest request. */
  readonly headers: () => Headers;
  /** Waits until a method has been called. */
  readonly called: (method: string) => Promise<void>;
  /** Breaks all connections, as a lost link does. */
  readonly cut: () => void;
  readonly close: () => Promise<void>;
}

const serverSideSessionId = "server-1";

/** Starts a server with these methods. The others answer as a real server does. */
export async function playServer(
  service: Service,
  tls?: { readonly key: string; readonly cert: string },
): Promise<PlayedServer> {
  const calls: string[] = [];
  const waiting: { readonly method: string; readonly resolve: () => void }[] = [];
  let headers = new Headers();
  const all: Service = {
    analyzePlan: () => ({ serverSideSessionId, result: { case: "sparkVersion", value: { version: "4.0.1" } } }),
    config: () => ({ serverSideSessionId }),
    interrupt: () => ({ serverSideSessionId }),
    releaseExecute: () => ({ serverSideSessionId }),
    releaseSession: () => ({ serverSideSessionId }),
    ...service,
  };
  const heard = Object.entries(all).map(([method, answer]) => [
    method,
    (request: unknown, context: HandlerContext) => {
      calls.push(method);
      headers = context.requestHeader;
      for (const one of waiting) if (one.method === method) one.resolve();
      return (answer as (request: unknown, context: HandlerContext) => unknown)(request, context);
    },
  ]);
  const handler = connectNodeAdapter({
    routes: (router) => void router.service(SparkConnectService, Object.fromEntries(heard) as Service),
  });
  const server = tls === undefined ? createServer({}, handler) : createSecureServer(tls, handler);
  const sessions = new Set<ServerHttp2Session>();
  server.on("session", (session) => {
    sessions.add(session);
    session.on("close", () => sessions.delete(session));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const cut = (): void => {
    for (const session of sessions) session.destroy();
  };
  return {
    address: `sc://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls,
    headers: () => headers,
    called: (method) =>
      calls.includes(method) ? Promise.resolve() : new Promise((resolve) => waiting.push({ method, resolve })),
    cut,
    close: async () => {
      cut();
      server.close();
      await once(server, "close");
    },
  };
}

/** Responses with the integers from `start` to `end` in the column `id`, one batch each. */
export function responsesOf(start: number, end: number): ResponseInit[] {
  return Array.from({ length: end - start }, (_, index): ResponseInit => {
    const id = start + index;
    const schema = [{ name: "id", type: { kind: "long" }, nullable: false }] as const;
    const data = rowsToArrow({ schema, columns: [[BigInt(id)]], rowCount: 1 });
    return {
      serverSideSessionId,
      responseId: `response-${id}`,
      responseType: { case: "arrowBatch", value: { data, rowCount: 1n } },
    };
  });
}

export const resultComplete: ResponseInit = {
  serverSideSessionId,
  responseId: "complete",
  responseType: { case: "resultComplete", value: {} },
};

/** An error with a condition of Spark's, as its servers send them. */
export function sparkError(errorClass: string, message: string, code: Code = Code.Internal): ConnectError {
  const details = { desc: ErrorInfoSchema, value: create(ErrorInfoSchema, { metadata: { errorClass } }) };
  return new ConnectError(`[${errorClass}] ${message}`, code, undefined, [details]);
}
