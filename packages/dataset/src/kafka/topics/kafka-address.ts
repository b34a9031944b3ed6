import { DatasetError } from "../../base/dataset-error.ts";
import { shorten } from "../../base/shorten.ts";
import type { KafkaOptions } from "../kafka-options.ts";

/** A cluster, and how to connect to it. */
export type KafkaAddress = Omit<KafkaOptions, "servers"> & { readonly servers: string | readonly string[] };

/** Returns the addresses of the brokers. */
export function serversIn(servers: unknown): readonly string[] {
  const list: unknown = typeof servers === "string" ? servers.split(",") : servers;
  const brokers = Array.isArray(list) ? list.map((one) => String(one).trim()) : [];
  // A name or an address, in brackets if it has colons, and a port.
  if (brokers.length > 0 && brokers.every((one) => /^(\[[^\]\s]+\]|[^\s/:@]+)(:\d+)?$/.test(one))) return brokers;
  // Text before an @ can be a password.
  const given = !String(servers).includes("@")
    ? `, got ${shorten(servers)}`
    : "; pass the username and password in sasl";
  throw new DatasetError(
    "invalid-argument",
    `servers must be a list of addresses such as "kafka-1:9092,kafka-2:9092"${given}`,
  );
}

/** The options of each mechanism. */
const needs: Readonly<Record<string, readonly string[]>> = {
  PLAIN: ["username", "password"],
  "SCRAM-SHA-256": ["username", "password"],
  "SCRAM-SHA-512": ["username", "password"],
  OAUTHBEARER: ["token"],
};

/** Refuses incomplete options. The client would only report that the connection was closed. */
export function checkSignOn(sasl: KafkaOptions["sasl"]): void {
  if (sasl === undefined) return;
  const given: Readonly<Record<string, unknown>> = { ...sasl };
  const names = needs[String(sasl.mechanism).toUpperCase()];
  if (names === undefined) {
    throw new DatasetError(
      "invalid-argument",
      `sasl.mechanism must be one of ${Object.keys(needs).join(", ")}, got ${shorten(sasl.mechanism)}`,
    );
  }
  const missing = names.find((name) => !["string", "function"].includes(typeof given[name]));
  if (missing !== undefined)
    throw new DatasetError(
      "invalid-argument",
      `sasl.${missing} must be a string or a function that returns one, got ${typeof given[missing]}`,
    );
}
