import fc from "fast-check";
import { expect, test } from "vitest";
import { formatAddress, isLoopback, parseAddress } from "../src/index.ts";

test("a formatted address parses to the same host and port, with and without a default port", () => {
  const hosts = fc.oneof(fc.domain(), fc.ipV4(), fc.ipV6());
  const property = fc.property(hosts, fc.nat(65_535), (host, port) => {
    for (const defaultPort of [undefined, 1])
      expect(parseAddress(formatAddress({ host, port }), defaultPort)).toEqual({ host, port });
  });
  fc.assert(property, { seed: 1 });
});

test("an IPv6 address needs brackets only if the port is optional", () => {
  expect(parseAddress("::1:9092")).toEqual({ host: "::1", port: 9092 });
  expect(parseAddress("::1:9092", 2181)).toBeUndefined();
  expect(parseAddress("[::1]", 2181)).toEqual({ host: "::1", port: 2181 });
});

test.each(["", "host", ":1", "host:", "host:65536", "host:-1", "host:1x", "[::1:1", "[]:1"])(
  "%j is no address",
  (text) => {
    expect(parseAddress(text)).toBeUndefined();
  },
);

test("loopback addresses are recognised in all their forms, and no other hosts", () => {
  const own = ["localhost", "LocalHost", "127.0.0.1", "127.8.9.10", "127.1", "::1", "[::1]", "::ffff:127.0.0.1"];
  const others = ["", "0.0.0.0", "::", "::10", "10.0.0.1", "127.example.com", "localhost.example.com"];
  expect([...own, ...others].filter(isLoopback)).toEqual(own);
});
