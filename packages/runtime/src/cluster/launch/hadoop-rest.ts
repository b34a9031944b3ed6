import { setTimeout as delay } from "node:timers/promises";
import type { HttpBody } from "@tutti/stdx/http";
import { RuntimeError } from "../../runtime-error.ts";
import { httpCall, type HttpResult } from "./http-call.ts";

interface HadoopRequest {
  readonly method: string;
  /** undefined: the URL names the user already. */
  readonly user?: string;
  readonly type?: string;
  readonly body?: HttpBody | undefined;
  /** True if the status 404 is a result, and no error. */
  readonly mayBeMissing?: boolean;
}

/** Calls a REST API of Hadoop. Returns a redirect without following it. */
async function callHadoop(
  url: URL,
  { method, user, type = "application/octet-stream", body, mayBeMissing = false }: HadoopRequest,
): Promise<HttpResult> {
  if (user !== undefined) url.searchParams.set("user.name", user);
  const failure = (why: string, cause?: unknown): RuntimeError =>
    new RuntimeError("no-workers", `Hadoop: ${method} ${url.origin}${url.pathname} failed: ${why}`, { cause });
  const options = { method, headers: { "content-type": type, accept: "application/json" } };
  const result = await httpCall(url, options, body).catch((thrown: unknown) => {
    throw failure(String(thrown), thrown);
  });
  const { status, headers, text } = result;
  if (status < 400 || (status === 404 && mayBeMissing)) return result;
  if (headers["www-authenticate"]?.startsWith("Negotiate") === true)
    throw failure("the cluster requires Kerberos, which is not supported; use connectSpark");
  const isJson = headers["content-type"]?.startsWith("application/json") === true;
  const remote = isJson ? (JSON.parse(text) as { RemoteException?: { message?: string } }).RemoteException : undefined;
  throw failure(`status ${status}: ${remote?.message ?? text.slice(0, 300)}`);
}

/** Calls the API for applications, with a resource such as `/ID/state`. undefined: it is unknown, or has no body. */
export type ResourceManager = <T>(method: string, resource: string, body?: object) => Promise<T | undefined>;

/** A standby redirects to the active ResourceManager, or to itself while there is none. */
const redirectsMax = 30;
const electionPauseMs = 1000;

/** Follows a standby to the active ResourceManager, and remembers all that it has met, because either can fail. */
export function openResourceManager(address: string, user: string): ResourceManager {
  let origins = [new URL(address).origin];
  const ask = async (resource: string, request: HadoopRequest): Promise<HttpResult> => {
    for (let triedCount = 1; ; triedCount += 1) {
      const [origin = "", ...others] = origins;
      try {
        return await callHadoop(new URL(`/ws/v1/cluster/apps${resource}`, origin), request);
      } catch (thrown) {
        const isDown = ((thrown as Error).cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";
        if (!isDown || triedCount >= origins.length) throw thrown;
        origins = [...others, origin];
      }
    }
  };
  return async <T>(method: string, resource: string, body?: object): Promise<T | undefined> => {
    const request = { method, user, type: "application/json", mayBeMissing: method !== "POST" };
    for (let redirectCount = 0; redirectCount < redirectsMax; redirectCount += 1) {
      const { status, headers, text } = await ask(resource, { ...request, body: body && JSON.stringify(body) });
      if (status < 300 || status === 404) return status === 404 || text === "" ? undefined : (JSON.parse(text) as T);
      const { origin } = new URL(headers.location ?? "", origins[0]);
      if (redirectCount > 0 || origin === origins[0]) await delay(electionPauseMs);
      origins = [...new Set([origin, ...origins])];
    }
    throw new RuntimeError("no-workers", `no ResourceManager is active, only standbys at ${origins.join(" and ")}`);
  };
}

/** The few operations of WebHDFS that staging needs. Everything is private to the user. */
export interface StagingFiles {
  /** Returns the absolute path of the user's home directory. */
  home(): Promise<string>;
  makeDirectory(path: string): Promise<void>;
  write(path: string, content: HttpBody): Promise<void>;
  remove(path: string): Promise<void>;
}

export function openStagingFiles(nameNode: string, user: string): StagingFiles {
  const call = (method: string, path: string, query: string): Promise<HttpResult> =>
    callHadoop(new URL(`/webhdfs/v1${path.split("/").map(encodeURIComponent).join("/")}?${query}`, nameNode), {
      method,
      user,
    });
  return {
    home: async () => (JSON.parse((await call("GET", "/", "op=GETHOMEDIRECTORY")).text) as { Path: string }).Path,
    makeDirectory: async (path) => void (await call("PUT", path, "op=MKDIRS&permission=700")),
    async write(path, body) {
      const { headers } = await call("PUT", path, "op=CREATE&permission=600");
      await callHadoop(new URL(headers.location ?? ""), { method: "PUT", body });
    },
    remove: async (path) => void (await call("DELETE", path, "op=DELETE&recursive=true")),
  };
}
