import { createRequire } from "node:module";
import { readFile } from "node:fs/promises";
import { existsSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { ownPlatform, type Platform } from "@tutti/runtime/internal";
import { DatasetError } from "../../base/dataset-error.ts";
import type { JarClient } from "./jar-client.ts";
import type { JavaScriptOptions } from "./javascript-options.ts";

import path from "node:path";

/** The cluster as a first task has seen it. */
export interface ClusterFacts {
  readonly platform: Platform;
  /** True with `spark.speculation`. */
  readonly speculates: boolean;
  /** A word of `sh` that names Node.js, with `$session` for the folder of the session's archives. */
  readonly node: string;
}

interface Probed extends Omit<ClusterFacts, "node"> {
  /** Why this Node.js cannot be used. undefined: it can. */
  readonly fault: string | undefined;
}

export interface NodeSearch extends Pick<JavaScriptOptions, "nodePath" | "nodeArchive"> {
  readonly jar: JarClient;
  readonly pack: (binary: string) => Promise<Uint8Array>;
  /** Resolves to the archive's folder. */
  readonly upload: (archive: Uint8Array) => Promise<string>;
  readonly signal: AbortSignal;
}

/** Functions and values are serialized by V8, so both sides need the same major version. */
const major: number = Number.parseInt(process.versions.node, 10);

/**
 * Returns the first Node.js that runs on an executor: that of an option, the executor's own, this one, or that of an
 * installed package.
 */
export async function findNode(search: NodeSearch): Promise<ClusterFacts> {
  const { nodePath, nodeArchive, pack, upload } = search;
  const uploaded = async (archive: Uint8Array): Promise<string> => `"$session"/${await upload(archive)}/*/bin/node`;
  const first = nodeArchive === undefined ? shellWord(nodePath ?? "node") : await uploaded(await readFile(nodeArchive));
  const { fault, ...facts } = await probe(first, search);
  if (fault === undefined) return { ...facts, node: first };
  const { os, cpu, libc } = facts.platform;
  const reject = (why: string): never => {
    throw new DatasetError(
      "cannot-travel",
      `JavaScript needs Node.js ${major} on Spark's executors (${os}, ${cpu}, ${libc}), but ${why}`,
    );
  };
  if (os === "win32") reject("executors on Windows are not supported; run Spark in WSL or in a container");
  if (nodePath !== undefined)
    reject(`nodePath ${nodePath} ${fault}; pass its path on the executors, or omit the option`);
  if (nodeArchive !== undefined)
    reject(`that of nodeArchive ${fault}; pass an archive such as node-v${process.versions.node}-${os}-${cpu}.tar.gz`);

  const name = `node-${os}-${cpu}`;
  const faults = [`their node ${fault}`];
  for (const binary of new Set([
    isDeepStrictEqual(facts.platform, ownPlatform()) ? process.execPath : undefined,
    binaryOf(name),
  ])) {
    if (binary === undefined) continue;
    const node = await uploaded(await pack(binary));
    const probed = await probe(node, search);
    if (probed.fault === undefined) return { ...facts, node };
    faults.push(`a copy of ${binary} ${probed.fault}`);
  }
  const here =
    libc === "musl" ? "pass a build for musl as nodeArchive" : `run "npm install --force ${name}@${major}" here`;
  return reject(`${faults.join(", and ")}; install it there and pass nodePath, or ${here}`);
}

export function shellWord(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Returns a command that the jar starts in the session's folder. */
export function shellCommand(script: string): readonly string[] {
  return ["sh", "-c", `session=$PWD; ${script}`];
}

const cpuNames: Readonly<Record<string, string>> = { amd64: "x64", x86_64: "x64", aarch64: "arm64", ppc64le: "ppc64" };

async function probe(node: string, { jar, signal }: NodeSearch): Promise<Probed> {
  type Found = Record<"os" | "cpu" | "output", string> & Record<"hasMusl" | "speculates", boolean>;
  const { json } = await jar.request<Found>(
    { kind: "probe", command: shellCommand(`exec ${node} --version`) },
    { signal },
  );
  const os = json.os.startsWith("Windows") ? "win32" : json.os.startsWith("Mac") ? "darwin" : json.os.toLowerCase();
  const platform = { os, cpu: cpuNames[json.cpu] ?? json.cpu, libc: json.hasMusl ? "musl" : "glibc" };
  const [version, first, second] = /^v(\d+)\.(\d+)\S*/m.exec(json.output) ?? [];
  const fits = os !== "win32" && Number(first) === major && (major > 22 || Number(second) >= 21);
  const fault = version === undefined ? `does not start (${json.output.trim()})` : `is ${version}`;
  return { platform, speculates: json.speculates, fault: fits ? undefined : fault };
}

function binaryOf(name: string): string | undefined {
  const folders = [path.resolve("[program]"), import.meta.url].flatMap(
    (from) => createRequire(from).resolve.paths(name) ?? [],
  );
  return folders.map((folder) => path.join(folder, name, "bin/node")).find((file) => existsSync(file));
}
