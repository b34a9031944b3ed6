import type { ServerOptions } from "../shared/server-options.ts";

/** Keys of `zoo.cfg` for operators. */
export const operationsKeys: ReadonlySet<string> = new Set([
  "admin.enableServer",
  "admin.serverPort",
  "admin.serverAddress",
  "metricsProvider.className",
  "metricsProvider.httpPort",
  "metricsProvider.httpHost",
  ...["tokens", "fill_time", "fill_count"].map((name) => `connection_throttle_${name}`),
  // Names in ZooKeeper's administrator's guide, and those of earlier releases of Tutti.
  "connectionMaxTokens",
  "connectionTokenFillTime",
  "connectionTokenFillCount",
  "connectionThrottleTokens",
  "connectionThrottleFillTime",
  "connectionThrottleFillCount",
]);

const adminPortDefault = 8080;
const metricsPortDefault = 7000;
const anyHost = "0.0.0.0";

function isOff(value: string | undefined): boolean {
  return value?.toLowerCase() === "false";
}

/**
 * Returns the options for operators' ports and limits. The AdminServer is off unless its port is set or it is enabled,
 * because it shows all clients and paths to everyone who can reach it.
 */
export function operationsOf(given: ReadonlyMap<string, string>): Partial<ServerOptions> {
  const number = (key: string, missing: number): number => Number(given.get(key) ?? missing);
  const first = (keys: readonly string[], missing: number): number => {
    return Number(keys.map((key) => given.get(key)).find((value) => value !== undefined) ?? missing);
  };
  const enabled = given.get("admin.enableServer");
  const hasAdmin = !isOff(enabled) && (enabled !== undefined || given.has("admin.serverPort"));
  const adminHost = hasAdmin ? given.get("admin.serverAddress") : undefined;
  // ZooKeeper's other providers open no port.
  const provider =
    given.get("metricsProvider.className") ?? (given.has("metricsProvider.httpPort") ? "Prometheus" : "");
  const hasMetrics = provider.includes("Prometheus");
  const tokensMax = first(["connection_throttle_tokens", "connectionMaxTokens", "connectionThrottleTokens"], 0);
  return {
    ...(hasAdmin && {
      admin: {
        port: number("admin.serverPort", adminPortDefault),
        ...(adminHost !== undefined && { host: adminHost }),
      },
    }),
    ...(hasMetrics && {
      metrics: {
        port: number("metricsProvider.httpPort", metricsPortDefault),
        host: given.get("metricsProvider.httpHost") ?? anyHost,
      },
    }),
    ...(tokensMax > 0 && {
      connectionThrottle: {
        tokensMax,
        fillIntervalMs: first(
          ["connection_throttle_fill_time", "connectionTokenFillTime", "connectionThrottleFillTime"],
          1,
        ),
        fillCount: first(
          ["connection_throttle_fill_count", "connectionTokenFillCount", "connectionThrottleFillCount"],
          1,
        ),
      },
    }),
  };
}
