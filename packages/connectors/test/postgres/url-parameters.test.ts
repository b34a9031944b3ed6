import { expect, test } from "vitest";
import { postgresTable } from "../../src/postgres/index.ts";

const tableWith = (parameter: string): unknown =>
  postgresTable({ url: `postgres://app@127.0.0.1:1/shop?${parameter}`, table: "sales" });

test.each([
  ["currentSchema=reports", "schema.name"],
  ["schema=reports", "schema.name"],
  ["dbname=other", "the path"],
  ["sslmod=require", "sslmode"],
  ["channel_binding=require", "channel_binding"],
  ["target_session_attrs=standby", "target_session_attrs"],
  ["ssl=no", "sslmode"],
])("the url cannot have %s, which the driver would ignore or misread", (parameter, remedy) => {
  expect(() => tableWith(parameter)).toThrow(remedy);
});

test.each([
  "sslmode=verify-full",
  "ssl=true",
  "ssl=false",
  "schema=public",
  "options=-c%20search_path%3Dreports",
  "application_name=report",
])("the url can have %s", (parameter) => {
  expect(tableWith(parameter)).toHaveProperty("name");
});

test("a path in place of a PEM certificate is rejected", () => {
  const options = { url: "postgres://app@127.0.0.1:1/shop", table: "sales", tls: { ca: "ca.pem" } };
  expect(() => postgresTable(options)).toThrow("tls.ca must be PEM");
});
