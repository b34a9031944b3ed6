import type { Agent } from "node:https";
import { findBucketAgent } from "../buckets/bucket-agent.ts";
import { askLibrary, renewing, type LoginLibrary } from "../buckets/credentials.ts";
import { parseEndpoint } from "../buckets/parse-endpoint.ts";
import { readEnvironment } from "../read-environment.ts";

interface Login {
  readonly headers: Readonly<Record<string, string>>;
  readonly expiration?: Date;
}

export interface GcsSettings {
  /** The address of an emulator or a private endpoint. undefined: Google's public one. */
  readonly endpoint: string | undefined;
  readonly logIn: (signal?: AbortSignal) => Promise<Login>;
  /** The remedy for a rejected login. */
  readonly remedy: string;
  readonly agent: Agent | undefined;
}

const library: LoginLibrary = {
  name: "google-auth-library",
  service: "Google Cloud Storage",
  ifMissing: "run npm install google-auth-library, also on workers, or set CLOUDSDK_AUTH_ACCESS_TOKEN",
  ifFailed: "set GOOGLE_APPLICATION_CREDENTIALS to a valid key file, or run gcloud auth application-default login",
};

/** Reads the variables of Google's libraries and of `gcloud`. */
export async function findGcsSettings(): Promise<GcsSettings> {
  const override = "CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE";
  const { STORAGE_EMULATOR_HOST: emulator, CLOUDSDK_AUTH_ACCESS_TOKEN: token, [override]: other } = readEnvironment();
  const agent = await findBucketAgent(undefined);
  if (emulator !== undefined) {
    const endpoint = rootOf("STORAGE_EMULATOR_HOST", emulator.includes("://") ? emulator : `http://${emulator}`);
    const remedy = `STORAGE_EMULATOR_HOST gets no credentials, so use ${override} instead`;
    return { endpoint, agent, remedy, logIn: async () => ({ headers: {} }) };
  }
  const endpoint = other === undefined ? undefined : rootOf(override, other);
  if (token === undefined)
    return { endpoint, agent, remedy: library.ifFailed, logIn: renewing(() => askLibrary(library, logIn)) };
  const headers = { authorization: `Bearer ${token.trim()}` };
  return { endpoint, agent, remedy: "renew CLOUDSDK_AUTH_ACCESS_TOKEN", logIn: async () => ({ headers }) };
}

function rootOf(variable: string, value: string): string {
  return parseEndpoint(variable, value).replace(/\/storage\/v1$/, "");
}

interface GoogleLibrary {
  readonly GoogleAuth: new (options: { readonly scopes: string; readonly projectId: string }) => {
    getClient(): Promise<{
      getRequestHeaders(): Promise<Headers | Record<string, string>>;
      readonly credentials: { readonly expiry_date?: number | null };
    }>;
  };
}

async function logIn({ GoogleAuth }: GoogleLibrary): Promise<Login> {
  // Objects need no project. Without one, the library would search for it, which needs further rights.
  const auth = new GoogleAuth({ scopes: "https://www.googleapis.com/auth/cloud-platform", projectId: "-" });
  const client = await auth.getClient();
  const headers = Object.fromEntries(new Headers(await client.getRequestHeaders()).entries());
  return { headers, expiration: new Date(client.credentials.expiry_date ?? Date.now() + 5 * 60_000) };
}
