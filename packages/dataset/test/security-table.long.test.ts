// Compares what each server opens and creates with the table of the guide. It reads the sockets from /proc.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { startServer } from "@tutti/coord/server";
import { connectCluster } from "@tutti/runtime/cluster";
import { freePorts, scratchFolder } from "@tutti/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { createContext } from "../src/index.ts";

const inRepository = (name: string): string => fileURLToPath(new URL(`../../../${name}`, import.meta.url));

/** Returns the rows of a process in the form of `listExposure`. `without` matches rows that do not apply. */
function tableOf(process: string, without?: RegExp): readonly string[] {
  const lines = readFileSync(inRepository("docs/guide/security.md"), "utf8").split("\n");
  return lines
    .map((line) => line.split("|").map((cell) => cell.trim()))
    .filter(([, name, what = ""]) => name === `\`${process}\`` && without?.test(what) !== true)
    .map(([, , what = "", who = ""]) => `${what.startsWith("port") ? "port" : "file"}: ${who.split(",")[0]}`)
    .toSorted();
}

/** Returns who can reach each listening socket of a process. Sockets with a path count as files. */
function listPorts(pid: number): readonly string[] {
  const own = new Set(
    readdirSync(`/proc/${pid}/fd`).map((fd) => {
      try {
        return /^socket:\[(\d+)\]$/.exec(readlinkSync(`/proc/${pid}/fd/${fd}`))?.[1] ?? "";
      } catch {
        return "";
      }
    }),
  );
  const rowsOf = (table: string, inode: number): readonly string[][] =>
    readFileSync(`/proc/${pid}/net/${table}`, "utf8")
      .split("\n")
      .map((line) => line.trim().split(/\s+/))
      .filter((cells) => own.has(cells[inode] ?? "none"));
  const listening = ["tcp", "tcp6"].flatMap((table) => rowsOf(table, 9)).filter((cells) => cells[3] === "0A");
  return [
    ...[...listening, ...rowsOf("udp", 9), ...rowsOf("udp6", 9)].map(([, address = ""]) =>
      /^(0100007F|0{24}01000000):/.test(address) ? "port: this machine" : `port: everyone, at ${address}`,
    ),
    ...rowsOf("unix", 6).flatMap(([, , , , , , , name]) => (name?.startsWith("@") ? `abstract socket ${name}` : [])),
  ];
}

/** Returns who can read the entries of a folder. A private directory stands for all that it contains. */
function listFiles(folder: string, given: readonly string[]): readonly string[] {
  return readdirSync(folder)
    .map((name) => path.join(folder, name))
    .filter((name) => !given.includes(path.basename(name)))
    .map((name) => ((lstatSync(name).mode & 0o077) === 0 ? "file: its user" : `file: everyone, ${name}`));
}

/** Starts a command with a folder of its own as its working, home and temporary directory. Returns its `listExposure`. */
async function start(main: string, args: readonly string[], ready: RegExp, files: Record<string, string> = {}) {
  const folder = scratchFolder();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  const script = 'umask 022 && exec "$@"';
  const command = [
    process.execPath,
    "--conditions=@tutti/source",
    inRepository(`packages/${main}/cli/main.ts`),
    ...args,
  ];
  const env = {
    PATH: process.env["PATH"],
    NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
    HOME: folder,
    TMPDIR: folder,
  };
  const child = spawn("sh", ["-c", script, "sh", ...command], { cwd: folder, env });
  const exited = once(child, "exit");
  onTestFinished(() => (child.kill("SIGKILL"), exited).then(() => undefined));
  let output = "";
  child.stderr.on("data", (chunk) => (output += chunk));
  await expect.poll(() => output).toMatch(ready);
  const given = Object.keys(files).map((name) => name.split("/")[0] ?? "");
  const listExposure = () => [...listPorts(child.pid ?? 0), ...listFiles(folder, given)].toSorted();
  return { folder, output, listExposure };
}

describe.skipIf(process.platform !== "linux")("the table of ports and files in security.md", () => {
  test("matches a coordination server", async () => {
    const { listExposure } = await start(
      "coord/src",
      ["serve", "--port", "0", "--directory", "data"],
      /serving clients/,
    );
    expect(listExposure()).toEqual(tableOf("tutti-coord", /links|AdminServer/));
  });

  test("matches a member with a zoo.cfg, which logs the line that would open it", async () => {
    const [port] = await freePorts(1);
    const lines = [
      "clientPort=0",
      "dataDir=id",
      "dataLogDir=data",
      "admin.serverPort=0",
      `server.1=localhost:${port}:1`,
    ];
    const files = { "zoo.cfg": lines.join("\n"), "id/myid": "1" };
    const { listExposure, output, folder } = await start(
      "coord/src",
      ["serve", "--config", "zoo.cfg"],
      /commands on/,
      files,
    );
    expect(listExposure()).toEqual(tableOf("tutti-coord"));
    expect(readdirSync(path.join(folder, "id"))).toEqual(["myid"]);
    expect(output).toContain("tutti.networkTrusted=true");
  });

  test("matches a server of topics", async () => {
    const { listExposure } = await start(
      "topics/src",
      ["serve", "--port", "0", "--directory", "data"],
      /Kafka's clients/,
    );
    expect(listExposure()).toEqual(tableOf("tutti-topics", /links/));
  });

  test("matches a member of topics", async () => {
    const server = `1=127.0.0.1:${(await freePorts(2)).join(":")}`;
    const args = ["serve", "--id", "1", "--server", server, "--directory", "data"];
    expect((await start("topics/src", args, /Kafka's clients/)).listExposure()).toEqual(tableOf("tutti-topics"));
  });

  test("matches a cluster that has run a job", async () => {
    await using coord = await startServer();
    const common = ["--coord", coord.connectString];
    const flags = ["--web", "127.0.0.1:0", "--event-log", "events", "--blob-directory", "blobs"];
    const master = await start("runtime/src/cluster", ["master", ...common, ...flags], /leads/);
    const secret = readFileSync(path.join(master.folder, ".tutti/secret"));
    // Without the file of the master, it is the worker of another user.
    const stranger = await start("runtime/src/cluster", ["worker", ...common], /secrets differ/);
    expect(stranger.listExposure()).toEqual(tableOf("tutti worker"));
    const args = ["worker", ...common, "--slots", "1", "--secret-file", path.join(master.folder, ".tutti/secret")];
    const worker = await start("runtime/src/cluster", args, /registered/);
    await using driver = await connectCluster(coord.connectString, { secret });
    await using tutti = createContext({ executor: driver.detachedAs("count"), ownsExecutor: false });
    expect(await tutti.range(0, 100, { partitionCount: 2 }).distinct().count()).toBe(100);
    expect(master.listExposure()).toEqual(tableOf("tutti master"));
    expect(worker.listExposure()).toEqual(tableOf("tutti worker", /secret/));
  });
});
