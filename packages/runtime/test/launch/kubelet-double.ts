import { spawn, type ChildProcess } from "node:child_process";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { keepOutput } from "@tutti/testkit";
import type { KubernetesApi } from "../../src/cluster/launch/kubernetes-api.ts";

interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly containers: readonly [Container] };
}

interface Container {
  readonly name: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: readonly {
    name: string;
    value?: string;
    valueFrom?: { secretKeyRef: { name: string; key: string } };
  }[];
}

export interface KubeletDouble {
  /** The processes that run, by the names of their pods. */
  readonly running: ReadonlyMap<string, ChildProcess>;
  readonly stop: () => Promise<void>;
}

/** The only program of the pretended image. */
const image = {
  "node_modules/.bin/tutti": [
    "--conditions=@tutti/source",
    path.join(import.meta.dirname, "../../src/cluster/cli/main.ts"),
  ],
};

/** Starts the command of each pod of a Job as a process, ends it with its pod, and reports how it has ended. */
export function startKubeletDouble(api: KubernetesApi): KubeletDouble {
  const running = new Map<string, ChildProcess>();
  const started = new Set<string>();
  const stopping = new AbortController();
  const run = async ({ metadata: { name }, spec }: Pod): Promise<void> => {
    const [{ name: container, command, args, env: variables }] = spec.containers;
    const env: Record<string, string> = {};
    for (const { name: variable, value = "", valueFrom: from } of variables) {
      const secret = from && (await api<{ data: Record<string, string> }>("GET", `secrets/${from.secretKeyRef.name}`));
      if (from !== undefined && secret === undefined) return;
      env[variable] = from === undefined ? value : atob(secret?.data[from.secretKeyRef.key] ?? "");
    }
    started.add(name);
    const program = image[command[0] as keyof typeof image];
    const child = spawn(process.execPath, [...program, ...command.slice(1), ...args], { env });
    running.set(name, child);
    const output = keepOutput(child);
    child.once("close", (code) => {
      running.delete(name);
      const state = { terminated: { exitCode: code ?? 137, message: output() } };
      const containerStatuses = [{ name: container, image: "", imageID: "", ready: false, restartCount: 0, state }];
      const status = { phase: code === 0 ? "Succeeded" : "Failed", containerStatuses };
      // The pod may be gone.
      api("PATCH", `pods/${name}/status`, { status }).catch(() => undefined);
    });
  };
  const following = (async () => {
    for (; !stopping.signal.aborted; await delay(300)) {
      const listed = await api<{ items: Pod[] }>("GET", "pods?labelSelector=job-name");
      const pods = listed?.items.filter(({ metadata }) => metadata.deletionTimestamp === undefined) ?? [];
      for (const pod of pods) if (!started.has(pod.metadata.name)) await run(pod);
      for (const [name, child] of running)
        if (!child.killed && pods.every(({ metadata }) => metadata.name !== name)) child.kill();
    }
  })();
  return {
    running,
    async stop() {
      stopping.abort();
      await following;
      for (const child of running.values()) child.kill("SIGKILL");
    },
  };
}
