import { DatasetError, type DatasetErrorCode } from "@tutti/dataset";
import { callService, throwIfAborted } from "@tutti/dataset/tables";
import { connectionLost, messageOf, reconnectMsOf } from "../shared/with-retries.ts";
import { namePartsOf, type IcebergCatalogOptions } from "./iceberg-options.ts";
import { checkMetadata, parseExactly, unsupported, type MetadataSource, type TableMetadata } from "./table-metadata.ts";

type Settings = Readonly<Record<string, string>>;

/** The members of all responses that a reader needs. */
interface ResponseBody {
  readonly defaults?: Settings;
  readonly overrides?: Settings;
  readonly config?: Settings;
  readonly metadata?: unknown;
  readonly "read-restrictions"?: object;
  readonly access_token?: string;
  readonly error?: string | { readonly message?: string };
}

interface CatalogRequest {
  readonly signal: AbortSignal | undefined;
  /** The form of a login. undefined: the request is a GET. */
  readonly form?: URLSearchParams;
  /** The code and the remedy if the server does not know the address. */
  readonly ifUnknown: readonly [DatasetErrorCode, string];
}

const responseMsMax = 30_000;
/** Shorter secrets occur in ordinary words. */
const hiddenLengthMin = 4;

/** Loads one table by Iceberg's REST protocol. */
export class RestCatalog implements MetadataSource {
  readonly name: string;
  readonly #options: IcebergCatalogOptions;
  readonly #parts: readonly string[];
  readonly #base: string;
  readonly #reconnectMs: number;
  #token: string | undefined;
  #settings: Settings | undefined;

  constructor(options: IcebergCatalogOptions) {
    this.#options = options;
    this.#parts = namePartsOf(options.table);
    this.#base = `${options.url.replace(/\/+$/, "")}/v1`;
    this.#reconnectMs = reconnectMsOf("icebergTable", options);
    this.#token = options.token?.trim();
    this.name = this.#parts.join(".");
  }

  async load(signal: AbortSignal | undefined): Promise<TableMetadata> {
    const { credential } = this.#options;
    if (credential === undefined) return await this.#loadTable(signal);
    try {
      if (this.#token !== undefined) return await this.#loadTable(signal);
    } catch (thrown) {
      // The token may have expired.
      if (!(thrown instanceof DatasetError && thrown.code === "not-authorized")) throw thrown;
    }
    this.#token = await this.#logIn(credential, signal);
    return await this.#loadTable(signal);
  }

  async #logIn(credential: string, signal: AbortSignal | undefined): Promise<string> {
    const { tokenUrl = `${this.#base}/oauth/tokens`, scope = "catalog" } = this.#options;
    const form = new URLSearchParams({ grant_type: "client_credentials", client_secret: secretOf(credential), scope });
    if (credential.includes(":")) form.set("client_id", credential.slice(0, credential.indexOf(":")));
    const { access_token: token } = await this.#request(tokenUrl, {
      signal,
      form,
      ifUnknown: ["invalid-argument", "check tokenUrl"],
    });
    if (typeof token === "string") return token;
    throw new DatasetError("not-authorized", `${tokenUrl} has sent no access token; check tokenUrl`);
  }

  async #loadTable(signal: AbortSignal | undefined): Promise<TableMetadata> {
    if (this.#settings === undefined) {
      const { warehouse } = this.#options;
      const url = `${this.#base}/config${warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`}`;
      const { defaults, overrides } = await this.#request(url, {
        signal,
        ifUnknown: ["invalid-argument", "check warehouse, and that url is a REST catalog without /v1"],
      });
      this.#settings = { ...defaults, ...overrides };
    }
    const { prefix, "namespace-separator": separator = "%1F" } = this.#settings;
    const parts = this.#parts.map(encodeURIComponent);
    const url = [this.#base, prefix, "namespaces", parts.slice(0, -1).join(separator), "tables", parts.at(-1)]
      .filter(Boolean)
      .join("/");
    const body = await this.#request(url, { signal, ifUnknown: ["unknown-table", "check table and warehouse"] });
    // With either feature, the files have rows or values that this user must not see.
    if (Object.values(body["read-restrictions"] ?? {}).flat().length > 0)
      throw unsupported(this.name, "read restrictions");
    if ({ ...this.#settings, ...body.config }["scan-planning-mode"]?.toLowerCase() === "server")
      throw unsupported(this.name, "server-side scan planning");
    return checkMetadata(`the response of ${url}`, body.metadata);
  }

  async #request(url: string, { signal, form, ifUnknown }: CatalogRequest): Promise<ResponseBody> {
    const [token, { credential = "", headers: more = {} }] = [this.#token, this.#options];
    // Servers repeat requests in their errors.
    const secrets = [token ?? "", secretOf(credential), ...Object.values(more)]
      .flatMap((one) => [
        one.trim(),
        one.trim().split(" ").at(-1) ?? "",
        String(new URLSearchParams({ "": one })).slice(1),
      ])
      .filter((one) => one.length >= hiddenLengthMin);
    const hide = (text: string): string => secrets.reduce((rest, one) => rest.replaceAll(one, "…"), text);
    const headers = {
      ...(new URL(url).origin === new URL(this.#base).origin && more),
      ...(form === undefined && token !== undefined && { authorization: `Bearer ${token}` }),
    };
    const reconnectMs = this.#reconnectMs;
    const lost = (problem: DatasetError): DatasetError =>
      connectionLost(problem, { server: `the Iceberg catalog of ${this.name}`, reconnectMs });
    // A redirect would send the form and the headers to another server.
    const call = { headers, body: form, follows: false, signal, reconnectMs, responseMsMax };
    const { status, body: bytes } = await callService(url, call).catch((thrown: unknown) => {
      throwIfAborted(signal);
      const reason = hide(messageOf((thrown as Error | undefined)?.cause ?? thrown));
      throw lost(new DatasetError("connection-lost", `${url}: ${reason}`));
    });
    const body = parseExactly(bytes) as ResponseBody | undefined;
    if (status === 200 && body !== undefined) return body;
    const reason = typeof body?.error === "string" ? body.error : (body?.error?.message ?? "no message of a catalog");
    const fail = (code: DatasetErrorCode, remedy: string): DatasetError =>
      new DatasetError(code, `${url} responded with ${status} (${hide(reason)}); ${remedy}`);
    if (status === 408 || status === 429 || status >= 500) throw lost(fail("connection-lost", "check the server"));
    if (form !== undefined && [400, 401, 403].includes(status))
      throw fail("not-authorized", "check scope, and that credential is clientId:clientSecret");
    if (status === 401 || status === 419 || (status === 403 && token === undefined))
      throw fail("not-authorized", "pass a valid token or credential");
    if (status === 403) throw fail("not-authorized", `grant this user the right to read ${this.name} in the catalog`);
    if (status >= 300 && status < 400) throw fail("invalid-argument", "pass the address to which it redirects");
    throw fail(...ifUnknown);
  }
}

function secretOf(credential: string): string {
  return credential.slice(credential.indexOf(":") + 1);
}
