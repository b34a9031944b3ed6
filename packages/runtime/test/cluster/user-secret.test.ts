import { chmodSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { scratchFolder } from "@tutti/testkit";
import { describe, expect, test, vi } from "vitest";
import { startClusterExecutor, startMaster, startWorker } from "../../src/cluster/index.ts";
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

/** Sets a home directory that not even root can write. Returns the folder that takes its place. */
function loseHome(): string {
  const temporary = scratchFolder();
  writeFileSync(path.join(temporary, "file"), "");
  vi.stubEnv("HOME", path.join(temporary, "file", "home"));
  vi.stubEnv("TMPDIR", temporary);
  return path.join(temporary, `tutti-secret-${process.getuid?.()}`);
}

describe.skipIf(process.platform === "win32")("without a home directory that can be written", () => {
  test("an executor and its worker share a private file in the temporary directory", async () => {
    const folder = loseHome();
    await using executor = await startClusterExecutor({ workersMin: 0 });
    await using _worker = await startWorker({ master: executor.address, slotCount: 1 });
    expect(await executor.map([2], (x) => x * x)).toEqual([4]);
    expect(statSync(folder).mode & 0o777).toBe(0o700);
    expect(linkOptions("driver", {}, {}).secret).toEqual(readFileSync(path.join(folder, "secret")));
  });

  test("a folder that other users can write is rejected", async () => {
    const folder = loseHome();
    mkdirSync(folder);
    chmodSync(folder, 0o777);
    await expect(startClusterExecutor({ workersMin: 0 })).rejects.toThrow(`${folder} must be a private directory`);
  });

  test("a master needs a secret, because its stored jobs outlive temporary files", async () => {
    loseHome();
    await expect(startMaster({ coord: "127.0.0.1:1" })).rejects.toThrow(/stored jobs.*pass secret/);
  });
});
