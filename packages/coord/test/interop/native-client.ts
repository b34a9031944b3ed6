import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { runTool } from "@tutti/testkit";

/**
 * The npm package `zookeeper`: ZooKeeper's C client with a binding. It is compiled during the installation, so it is
 * not a dependency.
 */
const version = "7.3.0";
const cache = fileURLToPath(new URL(`../../../../node_modules/.cache/zookeeper-native-${version}/`, import.meta.url));
const installMsMax = 600_000;

type Answer<Value> = (rc: number, error: string, ...values: Value[]) => void;

/** The methods that the benchmark and the tests use. */
export interface NativeClient {
  readonly client_id: string;
  connect(options: object, onConnect: (error: Error | null) => void): void;
  close(): void;
  a_get(path: string, watch: boolean, done: (rc: number, error: string, stat: object, data: Buffer) => void): void;
  a_set(path: string, data: Buffer, version: number, done: Answer<object>): void;
  a_create(path: string, data: string, flags: number, done: Answer<string>): void;
  aw_get(
    path: string,
    onEvent: (type: number, state: number, path: string) => void,
    done: (rc: number, error: string, stat: object, data: Buffer) => void,
  ): void;
}

export type NativeModule = new (options: object) => NativeClient;

function installed(): boolean {
  return existsSync(path.join(cache, "node_modules/zookeeper/build/Release"));
}

/** undefined if it is not installed. */
export function loadNativeClient(): NativeModule | undefined {
  return installed() ? (createRequire(cache)("zookeeper") as NativeModule) : undefined;
}

/** Installs the client into a cache. npm downloads it and compiles it for the running Node.js, with cc and cmake. */
export function installNativeClient(): void {
  if (installed()) return;
  rmSync(cache, { recursive: true, force: true });
  mkdirSync(cache, { recursive: true });
  const manifest = { private: true, dependencies: { zookeeper: version }, allowScripts: { zookeeper: true } };
  writeFileSync(path.join(cache, "package.json"), JSON.stringify(manifest));
  const bin = path.dirname(process.execPath);
  const home = path.dirname(bin);
  const hasHeaders = existsSync(path.join(home, "include/node/node.h"));
  runTool(["npm", "install", "--no-audit", "--no-fund"], {
    cwd: cache,
    timeout: installMsMax,
    env: {
      ...process.env,
      PATH: `${bin}${path.delimiter}${process.env["PATH"] ?? ""}`,
      ...(hasHeaders ? { npm_config_nodedir: home } : {}),
    },
  });
}

/** Returns a connected client. The C client does not report failed attempts. */
export async function connectNative(
  Native: NativeModule,
  connectString: string,
  timeoutMs: number,
): Promise<NativeClient> {
  const client = new Native({});
  const errorsOnly = 1;
  await new Promise<void>((resolve, reject) => {
    const options = {
      connect: connectString,
      timeout: timeoutMs,
      debug_level: errorsOnly,
      host_order_deterministic: true,
    };
    client.connect(options, (error) => (error === null ? resolve() : reject(error)));
  });
  return client;
}
