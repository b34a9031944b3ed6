import { createPrng } from "@tutti/stdx";
import { expect, test } from "vitest";
import { TopicsError } from "../../src/index.ts";
import { requests } from "../../src/protocol/requests.ts";
import { decodeRequest } from "../../src/server/request-frames.ts";
import { frameOf } from "../server/raw-requests.ts";

test("random bytes in any request and version are decoded, or are a malformed request", () => {
  const random = createPrng(1);
  // Mostly small numbers, so that lists and strings have lengths that fit.
  const drawByte = () => [0, 0, 0, 1, 2, 255, random.nextBelow(256)][random.nextBelow(7)]!;
  const outcomes = new Set<string>();
  for (const { key, versions } of Object.values(requests)) {
    for (let version = versions[0]; version <= versions[1]; version += 1) {
      for (let round = 0; round < 30; round += 1) {
        const body = Array.from({ length: random.nextBelow(80) }, drawByte);
        const frame = frameOf(key, version, 1, (writer) => body.forEach((byte) => writer.int8(byte)));
        try {
          decodeRequest(frame.subarray(4));
          outcomes.add("decoded");
        } catch (error) {
          outcomes.add(error instanceof TopicsError ? error.code : String(error));
        }
      }
    }
  }
  expect(outcomes).toEqual(new Set(["decoded", "malformed-request"]));
});
