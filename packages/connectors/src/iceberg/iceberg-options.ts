import { kinds, showValue } from "@tutti/stdx";
import { checkStoreOptions, invalidArgument } from "../shared/check-store-options.ts";
import { timeMsOf } from "../shared/time-ms-of.ts";
import type { ReconnectOptions } from "../shared/with-retries.ts";

/** Time travel. Set at most one option. Default: each query reads the current snapshot. */
export interface IcebergVersionOptions {
  /** Reads this snapshot with the columns that it had. A number would round the id. Spark: `VERSION AS OF`. */
  readonly snapshotId?: bigint | string;
  /** Reads the snapshot that was current at this time. A string needs `Z` or an offset. Spark: `TIMESTAMP AS OF`. */
  readonly timestamp?: Date | string;
  /** Reads a tag with the columns of its snapshot, or a branch with the table's current columns. */
  readonly ref?: string;
}

/** A table without a catalog. */
export interface IcebergPathOptions extends IcebergVersionOptions {
  /**
   * A file `*.metadata.json`, or the directory of a table that has `metadata/version-hint.text`, as those of Hadoop
   * catalogs do.
   */
  readonly path: string;
}

/** A table of a REST catalog. Only the driver connects to the catalog. */
export interface IcebergCatalogOptions extends IcebergVersionOptions, ReconnectOptions {
  /** The address of the catalog, without `/v1`. Spark: `uri`. */
  readonly url: string;
  /** `namespace.name`, or a list of the parts if they contain dots. */
  readonly table: string | readonly string[];
  /** Chooses among the warehouses of the server. Default: the server decides. */
  readonly warehouse?: string | undefined;
  /** A bearer token. */
  readonly token?: string | undefined;
  /**
   * `clientId:clientSecret` for OAuth 2, in place of `token`. Tutti logs in again when the catalog rejects an expired
   * token.
   */
  readonly credential?: string | undefined;
  /**
   * The address at which `credential` logs in. Default: `/v1/oauth/tokens` of the catalog. Spark: `oauth2-server-uri`.
   */
  readonly tokenUrl?: string | undefined;
  /** The scope that `credential` requests. Default: `catalog`. */
  readonly scope?: string | undefined;
  /** More headers for requests to the catalog. Errors do not show their values. Spark: `header.*`. */
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Signs requests to the catalog with the credentials for S3, as AWS Glue and S3 Tables demand. Spark:
   * `rest.sigv4-enabled`.
   */
  readonly sigv4?: boolean | IcebergSigv4Options;
  /**
   * Reads the files with the credentials that the catalog lends, which also reach workers. Default: true if `headers`
   * asks for them, or if this process has no login that the table's store accepts. Spark:
   * `header.X-Iceberg-Access-Delegation`.
   */
  readonly vendedCredentials?: boolean;
}

/** The scope of a signature. */
export interface IcebergSigv4Options {
  /** Default: `glue` or `s3tables` if the address names it, and else `execute-api`. Spark: `rest.signing-name`. */
  readonly service?: string;
  /** Default: that of the address, or else that for S3. Spark: `rest.signing-region`. */
  readonly region?: string;
}

const caller = "icebergTable";
const versionNames = { snapshotId: true, timestamp: true, ref: true } as const;
const loginNames = {
  token: true,
  credential: true,
  tokenUrl: true,
  scope: true,
  headers: true,
  sigv4: true,
  vendedCredentials: kinds.flag,
} as const;
const catalogNames = { url: true, table: true, warehouse: true, reconnectMs: true, ...loginNames } as const;
const names = { path: true, ...catalogNames, ...versionNames } as const;
const foreign = {
  uri: { remedy: "use url" },
  version: { remedy: "use snapshotId" },
  branch: { remedy: "use ref" },
  tag: { remedy: "use ref" },
  "rest.sigv4-enabled": { remedy: "use sigv4" },
  lentCredentials: { remedy: "use vendedCredentials" },
};

/** The messages leave out values that may be secret. */
export function checkIcebergOptions(options: Partial<IcebergCatalogOptions & IcebergPathOptions>): void {
  checkStoreOptions(caller, options, { names, foreign });
  const {
    path,
    url,
    warehouse,
    token,
    credential,
    tokenUrl,
    scope,
    headers = {},
    sigv4 = false,
    snapshotId,
    timestamp,
    ref,
  } = options;
  const given = (some: object): readonly string[] =>
    Object.keys(some).filter((name) => options[name as keyof typeof options] !== undefined);
  const signing = typeof sigv4 === "boolean" ? {} : sigv4;
  checkStoreOptions(`${caller}: sigv4`, signing, { names: { service: true, region: true } });
  const strings = {
    path,
    url,
    warehouse,
    token,
    credential,
    tokenUrl,
    scope,
    ref,
    "sigv4.service": signing.service,
    "sigv4.region": signing.region,
  };
  for (const [name, value] of Object.entries(strings))
    demand(value === undefined || (typeof value === "string" && value !== ""), `${name} must be a non-empty string`);
  demand((path ?? url) !== undefined, "pass url and table for a REST catalog, or path for a metadata file");
  demand(
    path === undefined || given(catalogNames).length === 0,
    `path uses no catalog; remove ${given(catalogNames).join(", ")}`,
  );
  demand(given(versionNames).length <= 1, `pass only one of ${given(versionNames).join(", ")}`);
  demand(token === undefined || credential === undefined, "pass only one of token, credential");
  demand(credential !== undefined || (tokenUrl ?? scope) === undefined, "tokenUrl and scope require credential");
  for (const [name, value] of Object.entries({ url, tokenUrl }))
    demand(
      value === undefined || (/^https?:\/\/[^/@?#]+(\/[^?#]*)?$/i.test(value) && URL.canParse(value)),
      `${name} must start with https:// or http://, and have no password or query; log in with token or credential`,
    );
  demand(
    String(headers as unknown) === "[object Object]" &&
      [token ?? "", ...Object.values(headers)].every(
        (value) => typeof value === "string" && /^[ -~]*$/.test(value.trim()),
      ),
    "token and the values of the object headers must be single lines of ASCII",
  );
  demand(
    snapshotId === undefined ||
      typeof snapshotId === "bigint" ||
      (typeof snapshotId === "string" && /^-?\d+$/.test(snapshotId)),
    `snapshotId must be a bigint or a string of digits, because a number rounds it, got ${showValue(snapshotId)}`,
  );
  if (timestamp !== undefined) timeMsOf(timestamp, caller);
}

/** Returns the levels of the namespace, and then the name. */
export function namePartsOf(table: IcebergCatalogOptions["table"]): readonly string[] {
  const parts = typeof table === "string" ? table.split(".") : table;
  demand(
    Array.isArray(parts) && parts.length > 1 && parts.every((one) => typeof one === "string" && /[^.]/.test(one)),
    `table must be namespace.name or a list of these parts, got ${showValue(table)}`,
  );
  return parts;
}

function demand(isMet: boolean, rule: string): void {
  if (!isMet) throw invalidArgument(`${caller}: ${rule}`);
}
