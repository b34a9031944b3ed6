import { expect, test } from "vitest";
import type { broadcast } from "../../src/index.ts";
import { captureClosures } from "../../src/internal.ts";

test("a broadcast of a second copy of the package is captured as a broadcast", async () => {
  const specifier = "../../src/broadcast/broadcast.ts?copy";
  const copy = (await import(specifier)) as { readonly broadcast: typeof broadcast };
  const rates = copy.broadcast({ euro: 1 });
  expect(captureClosures([() => rates.value.euro]).broadcasts).toHaveLength(1);
});
