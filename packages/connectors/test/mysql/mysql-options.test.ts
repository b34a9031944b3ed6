import { expect, test } from "vitest";
import { mysqlTable } from "../../src/mysql/index.ts";

test.for([
  [{ url: "mysql://app:12/same@127.0.0.1/shop", table: "sales" }, /^(?!.*same).*url must look like mysql:/],
  [{ url: "mysql://app:12?same@127.0.0.1/shop", table: "sales" }, /^(?!.*same).*parameters of url/],
  [{ url: "mysql://127.0.0.1/shop?ssl-mode=REQUIRED", table: "sales" }, /for TLS, use tls/],
  [{ url: "mysql://127.0.0.1", table: "sales" }, /database\.name/],
  [{ table: "(select 1) as t" }, /for SQL, use query/],
  [{ table: "sales", splitCount: 2 }, /one connection reads all rows/],
  [{ table: "sales", query: "select 1" }, /exactly one of table and query/],
  [{ query: "select ?, '?'" }, /must have 1 values/],
  [{ query: "select ?", parameters: [{ id: 1 }] }, /MySQL cannot hold/],
] as const)("the options %o are rejected", ([options, message]) => {
  expect(() => mysqlTable({ url: "mysql://127.0.0.1/shop", ...options } as never)).toThrow(message);
});
