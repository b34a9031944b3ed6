// Checks of the options that all SQL databases share.
import { showValue } from "@tutti/stdx";
import { checkColumnNames, checkStoreOptions, invalidArgument } from "./check-store-options.ts";
import { pemText } from "./pem-text.ts";

type DatabaseOptions = Partial<Record<"password" | "table" | "query" | "parameters" | "upsertKey", unknown>>;
type PemName = "ca" | "cert" | "key";

export function checkDatabaseOptions<Options extends DatabaseOptions>(
  caller: string,
  options: Options,
  stringNames: readonly (keyof Options & string)[],
): void {
  const { password, table, query, parameters, upsertKey } = options;
  const reject = (rule: string): Error => invalidArgument(`${caller}: ${rule}`);
  for (const name of stringNames) {
    const value = options[name];
    if (value !== undefined && (typeof value !== "string" || value === "" || value.includes("\0")))
      throw reject(`${name} must be a non-empty string, got ${showValue(value)}`);
  }
  if (password !== undefined && typeof password !== "string")
    throw reject(`password must be a string, got a ${typeof password}`);
  if ((table === undefined) === (query === undefined)) throw reject("exactly one of table and query must be set");
  if (parameters !== undefined && (query === undefined || !Array.isArray(parameters)))
    throw reject("parameters must be an array, and requires query");
  checkColumnNames(`${caller}: upsertKey`, upsertKey);
}

/** Separates a URL from its password. Errors do not show the URL. */
export function parseUrl(
  caller: string,
  given: unknown,
  { schemes, port }: { readonly schemes: readonly string[]; readonly port: number },
): { readonly url: URL; readonly passwordOfUrl: string | undefined } {
  const url = URL.parse(String(given).replace(/^jdbc:/, ""));
  // A password with `/`, `?` or `#` moves the `@` out of the authority.
  if (url === null || !schemes.includes(url.protocol.slice(0, -1)) || url.pathname.includes("@") || url.hash !== "") {
    const rule = `url must look like ${schemes[0]}://user:password@host:${port}/database`;
    throw invalidArgument(`${caller}: ${rule}; escape special characters of the password, or use the option password`);
  }
  const escaped = url.password.replaceAll(/%(?![0-9a-f]{2})/gi, "%25");
  const passwordOfUrl = url.searchParams.get("password") ?? (decodeURIComponent(escaped) || undefined);
  url.password = "";
  url.searchParams.delete("password");
  return { url, passwordOfUrl };
}

export function checkTls(
  caller: string,
  tls: true | Partial<Record<PemName, string | Uint8Array>> | undefined,
  url: URL,
): Record<PemName, string | undefined> {
  const given = tls === undefined || tls === true ? {} : tls;
  checkStoreOptions(`${caller}: tls`, given, { names: { ca: true, cert: true, key: true } });
  const inUrlToo = [...url.searchParams.keys()].find((name) => name.startsWith("ssl"));
  if (tls !== undefined && inUrlToo !== undefined)
    throw invalidArgument(
      `${caller}: the option tls cannot be combined with ${inUrlToo} in the url; remove one of them`,
    );
  const text = (name: PemName): string | undefined => pemText(`${caller}: tls.${name}`, given[name]);
  return { ca: text("ca"), cert: text("cert"), key: text("key") };
}
