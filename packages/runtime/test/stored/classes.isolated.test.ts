// A detached job stores its functions and its rows. A registration lasts for its process, so this file has its own.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { registerClass } from "../../src/index.ts";
import { decodeRows, reviveClosures } from "../../src/internal.ts";

const sample = JSON.parse(readFileSync(new URL("classes.json", import.meta.url), "utf8")) as Record<string, string>;
const bytesOf = (name: string) => new Uint8Array(Buffer.from(sample[name]!, "base64"));

class Order {
  count = 2;
}
registerClass("Order", Order);
registerClass("URL", URL, { encode: String, decode: (text) => new URL(text) });
const instances = [new Order(), new URL("file:///a")];

test("a stored function gets its registered classes, their instances and its large table", async () => {
  const [read] = await reviveClosures(bytesOf("closures"));
  expect(read?.()).toStrictEqual([Order, instances, { id: 999 }]);
});

test.each(["rows", "sealed"])("the stored block %s has instances of registered classes", (name) => {
  expect(decodeRows(bytesOf(name))).toStrictEqual(instances);
});

test("a codec with an unknown option is rejected", () => {
  const codec = { encode: String, decode: (text: string) => new URL(text), version: 2 };
  expect(() => registerClass("URL", URL, codec)).toThrow("has no option version");
});
