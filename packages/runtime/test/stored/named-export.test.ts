import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { decodePayload } from "../../src/broadcast/payload.ts";
import { reviveClosures } from "../../src/internal.ts";

const sample = JSON.parse(readFileSync(new URL("named-export.json", import.meta.url), "utf8")) as Record<
  "closures" | "broadcast",
  string
>;

test("a stored function of exportOf is revived", async () => {
  const [basename] = await reviveClosures(Buffer.from(sample.closures, "base64"));
  expect(basename?.("/a/b.txt" as never)).toBe("b.txt");
});

test("a stored broadcast keeps an object that it holds twice", () => {
  const bytes = new Uint8Array(Buffer.from(sample.broadcast, "base64")) as never;
  const { home, stops } = decodePayload({ kind: "encoded", bytes }) as { home: object; stops: object[] };
  expect(stops.indexOf(home)).toBe(0);
});
