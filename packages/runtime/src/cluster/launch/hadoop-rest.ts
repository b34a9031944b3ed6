import { RuntimeError } from "../../runtime-error.ts";
import { httpCall, type HttpBody, type HttpResult } from "./http-call.ts";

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
export async function callHadoop(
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
