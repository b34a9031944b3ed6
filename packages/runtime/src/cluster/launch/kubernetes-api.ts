import { existsSync, readFileSync } from "node:fs";
import { formatAddress } from "@tutti/stdx";
import { RuntimeError } from "../../runtime-error.ts";
import { httpCall } from "./http-call.ts";

/** How to reach the API server. In a pod, all defaults come from its service account. */
export interface KubernetesAccess {
  /** URL of the API server, with `https:`. */
  readonly server?: string;
  /** A bearer token. */
  readonly token?: string;
  /** The authority of the server's certificate, as PEM. */
  readonly ca?: string | Uint8Array;
  /** The namespace of the workers' pods. */
  readonly namespace?: string;
}

export interface KubernetesApi {
  /** Calls the API for a resource of the namespace, such as `pods/name`. undefined: it does not exist. */
  <T>(method: "GET" | "POST" | "PATCH" | "DELETE", resource: string, body?: object): Promise<T | undefined>;
}

const accountDirectory = "/var/run/secrets/kubernetes.io/serviceaccount";

function accountFile(name: string): string | undefined {
  const file = `${accountDirectory}/${name}`;
  return existsSync(file) ? readFileSync(file, "utf8").trim() : undefined;
}

function serverOfPod(): string {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = "443" } = process.env;
  if (host !== undefined) return `https://${formatAddress({ host, port: Number(port) })}`;
  throw new RuntimeError("invalid-argument", "kubernetesLauncher: outside of a pod, server, token and ca are required");
}

export function openKubernetesApi(access: KubernetesAccess): KubernetesApi {
  const server = access.server ?? serverOfPod();
  if (URL.parse(server)?.protocol !== "https:")
    throw new RuntimeError("invalid-argument", `kubernetesLauncher: server must be an https URL, got ${server}`);
  // The pod's token is only for its own cluster.
  const ofPod = (name: string): string | undefined => (access.server === undefined ? accountFile(name) : undefined);
  const namespace = encodeURIComponent(access.namespace ?? ofPod("namespace") ?? "default");
  return async <T>(method: string, resource: string, body?: object): Promise<T | undefined> => {
    const group = resource.startsWith("jobs") ? "apis/batch/v1" : "api/v1";
    // The token of a pod is renewed in its file.
    const token = access.token?.trim() ?? ofPod("token");
    const ca = access.ca ?? ofPod("ca.crt");
    const headers = {
      "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json",
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
    };
    const url = `${server.replace(/\/$/, "")}/${group}/namespaces/${namespace}/${resource}`;
    const options = { method, headers, ...(ca && { ca: Buffer.from(ca) }) };
    const failure = (why: string, cause?: unknown): RuntimeError =>
      new RuntimeError("no-workers", `Kubernetes: ${method} ${resource.split("?")[0]} failed: ${why}`, { cause });
    const response = await httpCall(new URL(url), options, body && JSON.stringify(body)).catch((cause: unknown) => {
      throw failure(`${server}: ${String(cause)}`, cause);
    });
    const { status, text: content } = response;
    if (status < 300) return JSON.parse(content) as T;
    if (status === 404 && method !== "POST") return undefined;
    const isStatus = response.headers["content-type"] === "application/json";
    throw failure(isStatus ? (JSON.parse(content) as { readonly message: string }).message : `status ${status}`);
  };
}
