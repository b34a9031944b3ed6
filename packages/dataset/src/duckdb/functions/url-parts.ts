import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";

const generic =
  /^(?:(?<scheme>[^:/?#]*):)?(?:\/\/(?<authority>[^/?#]*))?(?<path>[^?#]*)(?:\?(?<query>[^#]*))?(?:#(?<ref>.*))?$/;
const server = /^(?:(?<user>[^@]*)@)?(?<host>\[[\da-f:.]+\]|[a-z\d.-]+)(?::\d*)?$/i;
const forbidden = /[\p{Cc}\p{Z}"<>\\^`{|}]|%(?![\da-f]{2})|#.*#/iu;

/** Returns a part of a URL without decoding it, by the rules of Java's `URI`. null: the URL has no such part. */
export function urlPart(url: string, part: string, isTry: boolean): string | null {
  const { scheme, authority, path = "", query, ref } = generic.exec(url)?.groups ?? {};
  const isOpaque = scheme !== undefined && authority === undefined && !path.startsWith("/");
  const isEmpty = path === "" && query === undefined && (isOpaque || (authority === "" && ref === undefined));
  const hasBadScheme = scheme !== undefined && !/^[a-z][a-z\d+.-]*$/i.test(scheme);
  if (forbidden.test(url) || hasBadScheme || isEmpty || (!isOpaque && /[[\]]/.test(path))) {
    if (isTry) return null;
    throw new DatasetError("invalid-value", `invalid URL ${shorten(url)}; use try_parse_url to get NULL`);
  }
  const { user, host = "" } = server.exec(authority ?? "")?.groups ?? {};
  const parts = new Map([
    ["PROTOCOL", scheme],
    ["REF", ref],
    ["AUTHORITY", authority === "" ? undefined : authority],
    ...(isHost(host) ? Object.entries({ HOST: host, USERINFO: user }) : []),
    ...(isOpaque
      ? []
      : Object.entries({ PATH: path, QUERY: query, FILE: query === undefined ? path : `${path}?${query}` })),
  ]);
  return parts.get(part) ?? null;
}

function isHost(host: string): boolean {
  const labels = host.replace(/\.$/, "").split(".");
  if (
    host.startsWith("[") ||
    (labels.length === 4 && labels.every((label) => /^\d+$/.test(label) && Number(label) < 256))
  )
    return true;
  const isNamed = labels.length === 1 || /^[a-z]/i.test(labels.at(-1) ?? "");
  return isNamed && labels.every((label) => label !== "" && !label.startsWith("-") && !label.endsWith("-"));
}
