import { DatasetError, type DatasetErrorCode } from "@tutti/dataset";
import { throwIfAborted } from "@tutti/dataset/tables";
import { callService, hasOwnLogin, signForAws } from "@tutti/dataset/internal";
import { warnOnce } from "@tutti/stdx";
import { connectionLost, messageOf, reconnectMsOf } from "../shared/with-retries.ts";
import { namePartsOf, type IcebergCatalogOptions } from "./iceberg-options.ts";
import {
  fallbackLoans,
  loginIn,
  openLoans,
  type LentCredentials,
  type Loans,
  type Settings,
  type StorageCredential,
} from "./lent-credentials.ts";
import { checkMetadata, parseExactly, unsupported, type MetadataSource, type TableMetadata } from "./table-metadata.ts";

/** The members of all responses that a reader needs. */
interface ResponseBody {
  readonly defaults?: Settings;
  readonly overrides?: Settings;
  readonly config?: Settings;
  readonly metadata?: unknown;
  readonly "storage-credentials"?: readonly StorageCredential[];
  readonly "read-restrictions"?: object;
  readonly access_token?: string;
  readonly error?: string | { readonly message?: string };
  /** The error of AWS. */
  readonly message?: string;
}

interface LoadedTable {
  readonly metadata: TableMetadata;
  readonly credentials: LentCredentials;
}

interface LoadRequest {
  readonly signal: AbortSignal | undefined;
  /** True if it asks for the credentials of the files. */
  readonly borrows?: boolean;
}

interface CatalogRequest extends LoadRequest {
  /** The form of a login. undefined: the request is a GET. */
  readonly form?: URLSearchParams;
  /** The code and the remedy if the server does not know the address. */
  readonly ifUnknown: readonly [DatasetErrorCode, string];
}

const delegation = "x-iceberg-access-delegation";
/** The SHA-256 of no bytes. */
const emptyHash = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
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
  #tables: string | undefined;
  #ignoredOrigin: string | undefined;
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
    return (await this.#load({ signal })).metadata;
  }

  async loadForQuery(
    signal: AbortSignal | undefined,
  ): Promise<{ readonly metadata: TableMetadata; readonly loans?: Loans }> {
    const { headers = {}, vendedCredentials } = this.#options;
    const isAsked = vendedCredentials ?? new Headers(headers).get(delegation)?.includes("vended-credentials") === true;
    const borrow = (own: AbortSignal | undefined): Promise<LoadedTable> => this.#load({ signal: own, borrows: true });
    let table = await this.#load({ signal, borrows: isAsked });
    const { location = "" } = table.metadata;
    const isLent = ({ credentials }: LoadedTable): boolean =>
      credentials.listed.length > 0 || loginIn(credentials, location) !== undefined;
    const loansOf = (loaded: LoadedTable): Loans | undefined =>
      isLent(loaded)
        ? openLoans(this.name, loaded.credentials, async (own) => (await borrow(own)).credentials)
        : undefined;
    if (vendedCredentials === false) return { metadata: table.metadata };
    if (!isAsked && (await hasOwnLogin(location, signal)))
      return {
        metadata: table.metadata,
        loans: fallbackLoans(async () => loansOf(table) ?? loansOf(await borrow(signal))),
      };
    // If the catalog refuses, the bucket may still be public.
    if (!isAsked && !isLent(table)) table = await borrow(signal).catch(() => (throwIfAborted(signal), table));
    const { metadata } = table;
    const loans = loansOf(table);
    if (loans !== undefined) return { metadata, loans };
    if (vendedCredentials === true)
      warnOnce(
        "TUTTI_IGNORED_OPTION",
        `the catalog lends no credentials for ${this.name}, so vendedCredentials has no effect`,
      );
    return { metadata };
  }

  async #load(request: LoadRequest): Promise<LoadedTable> {
    const { credential } = this.#options;
    if (credential === undefined) return await this.#loadTable(request);
    try {
      if (this.#token !== undefined) return await this.#loadTable(request);
    } catch (thrown) {
      // The token may have expired.
      if (!(thrown instanceof DatasetError && thrown.code === "not-authorized")) throw thrown;
    }
    this.#token = await this.#logIn(credential, request.signal);
    return await this.#loadTable(request);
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

  async #loadTable(request: LoadRequest): Promise<LoadedTable> {
    const { signal } = request;
    if (this.#settings === undefined) {
      const { warehouse } = this.#options;
      const url = `${this.#base}/config${warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`}`;
      const { defaults, overrides } = await this.#request(url, {
        signal,
        ifUnknown: ["invalid-argument", "check warehouse, and that url is a REST catalog without /v1"],
      });
      // The login must not go to another server.
      const other = URL.parse(overrides?.["uri"] ?? "");
      if (other?.origin === new URL(this.#base).origin)
        this.#tables = `${other.origin}${other.pathname.replace(/\/+$/, "")}/v1`;
      else if (other !== null) this.#ignoredOrigin = other.origin;
      this.#settings = { ...defaults, ...overrides };
    }
    const { prefix, "namespace-separator": separator = "%1F" } = this.#settings;
    const parts = this.#parts.map(encodeURIComponent);
    const url = [
      this.#tables ?? this.#base,
      prefix,
      "namespaces",
      parts.slice(0, -1).join(separator),
      "tables",
      parts.at(-1),
    ]
      .filter(Boolean)
      .join("/");
    const moved =
      this.#ignoredOrigin === undefined
        ? ""
        : `; the catalog refers to ${this.#ignoredOrigin}, so pass that server as url if you trust it`;
    const body = await this.#request(url, {
      ...request,
      ifUnknown: ["unknown-table", `check table and warehouse${moved}`],
    });
    const config = { ...this.#settings, ...body.config };
    // With either feature, the files have rows or values that this user must not see.
    if (Object.values(body["read-restrictions"] ?? {}).flat().length > 0)
      throw unsupported(this.name, "read restrictions");
    if (config["scan-planning-mode"]?.toLowerCase() === "server")
      throw unsupported(this.name, "server-side scan planning");
    const credentials = { listed: body["storage-credentials"] ?? [], config };
    return { metadata: checkMetadata(`the response of ${url}`, body.metadata), credentials };
  }

  async #headersOf(url: string, { signal, form, borrows = false }: CatalogRequest): Promise<Record<string, string>> {
    const { headers: more = {}, sigv4 = false } = this.#options;
    const { origin, hostname } = new URL(url);
    const headers = new Headers(origin === new URL(this.#base).origin ? more : {});
    if (form === undefined && this.#token !== undefined) headers.set("authorization", `Bearer ${this.#token}`);
    if (borrows && headers.get(delegation)?.includes("vended-credentials") !== true)
      headers.append(delegation, "vended-credentials");
    if (sigv4 === false || form !== undefined) return Object.fromEntries(headers);
    const [, named = "execute-api", place] =
      /(?:^|\.)(glue|s3tables|execute-api)(?:-fips)?\.([\w-]+)\.(?:vpce\.)?(?:amazonaws\.com(?:\.cn)?|api\.aws)$/.exec(
        hostname,
      ) ?? [];
    const { service = named, region = place } = sigv4 === true ? {} : sigv4;
    // Iceberg's own client moves the token so.
    const { authorization, ...others } = Object.fromEntries(headers);
    const signed = {
      ...others,
      ...(authorization && { "original-authorization": authorization }),
      "x-amz-content-sha256": emptyHash,
    };
    return await signForAws(url, { headers: signed, service, region, signal });
  }

  async #request(url: string, request: CatalogRequest): Promise<ResponseBody> {
    const { signal, form, ifUnknown } = request;
    const token = this.#token;
    const { credential = "", headers: more = {}, sigv4 = false } = this.#options;
    const headers = await this.#headersOf(url, request);
    // Servers repeat requests in their errors.
    const secrets = [
      token ?? "",
      secretOf(credential),
      ...Object.values(more),
      headers["authorization"] ?? "",
      headers["x-amz-security-token"] ?? "",
    ]
      .flatMap((one) => [
        one.trim(),
        one.trim().split(" ").at(-1) ?? "",
        String(new URLSearchParams({ "": one })).slice(1),
      ])
      .filter((one) => one.length >= hiddenLengthMin);
    const hide = (text: string): string => secrets.reduce((rest, one) => rest.replaceAll(one, "…"), text);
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
    const reason =
      typeof body?.error === "string"
        ? body.error
        : (body?.error?.message ?? body?.message ?? "no message of a catalog");
    const fail = (code: DatasetErrorCode, remedy: string): DatasetError =>
      new DatasetError(code, `${url} responded with ${status} (${hide(reason)}); ${remedy}`);
    if (status === 408 || status === 429 || status >= 500) throw lost(fail("connection-lost", "check the server"));
    if (form !== undefined && [400, 401, 403].includes(status))
      throw fail("not-authorized", "check scope, and that credential is clientId:clientSecret");
    if (sigv4 !== false && (status === 401 || status === 403))
      throw fail("not-authorized", "check the credentials for AWS and their rights, and service and region in sigv4");
    if (status === 401 || status === 419 || (status === 403 && token === undefined))
      throw fail("not-authorized", "pass a valid token or credential, or for AWS sigv4: true");
    if (status === 403) throw fail("not-authorized", `grant this user the right to read ${this.name} in the catalog`);
    if (status >= 300 && status < 400) throw fail("invalid-argument", "pass the address to which it redirects");
    throw fail(...ifUnknown);
  }
}

function secretOf(credential: string): string {
  return credential.slice(credential.indexOf(":") + 1);
}
