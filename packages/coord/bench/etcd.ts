// Starts etcd from conda-forge, and calls its gRPC API. Its JSON gateway would be slower than its users' clients are.
import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { connect, type ClientHttp2Session, type ClientHttp2Stream } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fetchFromConda, freePorts } from "@tutti/testkit";

export interface EtcdServers {
  readonly urls: readonly string[];
  readonly processIds: readonly number[];
  close(): Promise<void>;
}

export async function startEtcd(count: number): Promise<EtcdServers> {
  const program = join(fetchFromConda("etcd", "3.4.16"), "etcd");
  const directory = await mkdtemp(join(tmpdir(), "tutti-bench-"));
  const all = (await freePorts(count * 2)).map((port) => `http://127.0.0.1:${port}`);
  const [urls, peers] = [all.slice(0, count), all.slice(count)];
  const children = urls.map((url, index) => {
    const flags = {
      name: `m${index}`,
      "data-dir": join(directory, String(index)),
      "listen-client-urls": url,
      "advertise-client-urls": url,
      "listen-peer-urls": peers[index],
      "initial-advertise-peer-urls": peers[index],
      "initial-cluster": peers.map((peer, at) => `m${at}=${peer}`).join(),
    };
    const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    return spawn(program, args, { stdio: "ignore" });
  });
  const close = async (): Promise<void> => {
    for (const child of children) child.kill("SIGKILL");
    await rm(directory, { recursive: true, force: true, maxRetries: 3 });
  };
  const signal = AbortSignal.timeout(60_000);
  const isHealthy = async (url: string): Promise<boolean> =>
    (await fetch(`${url}/health`, { signal }).catch(() => undefined))?.ok === true;
  try {
    for (const url of urls) while (!(await isHealthy(url))) await setTimeout(50, undefined, { signal });
  } catch (thrown) {
    await close();
    throw thrown;
  }
  return { urls, processIds: children.flatMap(({ pid }) => pid ?? []), close };
}

/** Serializes a message of Protocol Buffers whose fields are numbered from 1. Numbers and lengths must be below 128. */
export function message(...fields: readonly (number | string | Uint8Array)[]): Buffer {
  return Buffer.concat(
    fields.flatMap((field, index) => {
      const tag = (index + 1) << 3;
      if (typeof field === "number") return [Buffer.of(tag, field)];
      return [Buffer.of(tag | 2, field.length), Buffer.from(field)];
    }),
  );
}

const frameHeaderBytes = 5;

/** A connection to a member. */
export class EtcdClient {
  readonly #session: ClientHttp2Session;

  constructor(url: string) {
    this.#session = connect(url);
  }

  /** Sends a request on a stream that stays open. */
  open(method: string, request: Buffer): ClientHttp2Stream {
    const headers = { ":method": "POST", ":path": method, "content-type": "application/grpc", te: "trailers" };
    const stream = this.#session.request(headers);
    stream.write(Buffer.concat([Buffer.of(0, 0, 0, 0, request.length), request]));
    return stream;
  }

  /** Returns the serialized response. Rejects if there is none. */
  call(method: string, request: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.open(method, request)
        .end()
        .once("data", (frame: Buffer) => resolve(frame.subarray(frameHeaderBytes)))
        .once("error", reject)
        .once("end", () => reject(new Error(`etcd rejected ${method}`)));
    });
  }

  close(): void {
    this.#session.destroy();
  }
}
