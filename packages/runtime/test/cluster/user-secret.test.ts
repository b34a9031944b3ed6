import { chmodSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { expect, test, vi } from "vitest";
import { startClusterExecutor } from "../../src/cluster/index.ts";
import { linkOptions } from "../../src/cluster/wire/cluster-link.ts";

/** Returns the name of the secret file in a new home directory. */
function moveHome(): string {
  const home = scratchFolder();
  for (const name of ["HOME", "USERPROFILE"]) vi.stubEnv(name, home);
  return path.join(home, ".tutti", "secret");
}

test("links without a secret use a file of the user, and each user has another one", () => {
  const [ann, bob] = [0, 1].map(() => {
    const file = moveHome();
    const { secret } = linkOptions("driver", {}, {});
    expect(secret).toEqual(readFileSync(file));
    return secret;
  });
  expect(ann).not.toEqual(bob);
});

test.skipIf(process.platform === "win32").each([
  ["x".repeat(32), 0o644, "must have mode 600"],
  ["", 0o600, "at least 32 bytes"],
])("a default secret that is not safe fails the start: %#", async (text, mode, message) => {
  const file = moveHome();
  mkdirSync(path.dirname(file));
  writeFileSync(file, text);
  chmodSync(file, mode);
  await expect(startClusterExecutor({ workersMin: 0 })).rejects.toThrow(message);
});

test("beyond loopback, TLS does not replace a secret", async () => {
  const options = { listen: { host: "0.0.0.0", port: 0 }, tls: { cert: "", key: "", ca: "" }, workersMin: 0 };
  await expect(startClusterExecutor(options)).rejects.toThrow("requires a secret");
});
