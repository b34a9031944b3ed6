// A killed process leaves the files as they were before its next change. So one run of a writer, with a copy before each change, gives
// the state of every kill point.
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import promises from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import path from "node:path";
import type { ObjectServer } from "../../../dataset/test/files/s3/serve-objects.ts";

/** The content of each name below a root. The name of a directory ends with a slash. */
export type Snapshot = ReadonlyMap<string, Buffer>;

export interface KillPlace {
  readonly root: string;
  readonly snapshot: (root: string) => Snapshot;
  /** Calls `observe` before each change that some work makes. */
  readonly watch: (work: () => Promise<unknown>, observe: () => void) => Promise<void>;
  /** Replaces all files below a root. */
  readonly restore: (root: string, snapshot: Snapshot) => void;
  /** Grants or takes the right to write below some roots. */
  readonly setWritable: (roots: readonly string[], isWritable: boolean) => void;
}

/** Only a user other than root can lose the right to write. */
export function diskPlace(directory: string): KillPlace {
  const entriesOf = (root: string): readonly { name: string; isFile: boolean }[] =>
    readdirSync(root, { recursive: true, withFileTypes: true }).map((entry) => ({
      name: path.join(entry.parentPath, entry.name),
      isFile: entry.isFile(),
    }));
  return {
    root: directory,
    snapshot: (root) =>
      new Map(
        entriesOf(root).map(({ name, isFile }) =>
          isFile ? [path.relative(root, name), readFileSync(name)] : [`${path.relative(root, name)}/`, Buffer.alloc(0)],
        ),
      ),
    async watch(work, observe) {
      const originals = { ...promises };
      let last: Promise<unknown> = Promise.resolve();
      for (const name of ["rename", "rm", "rmdir", "link", "mkdir", "open"] as const) {
        const original = originals[name] as (...args: unknown[]) => Promise<never>;
        // One at a time, so that no state is missed.
        promises[name] = (...args: unknown[]) => {
          const change = last.then(() => (observe(), original(...args)));
          last = change.catch(() => undefined);
          return change;
        };
      }
      syncBuiltinESMExports();
      await work().finally(() => {
        for (const name of ["rename", "rm", "rmdir", "link", "mkdir", "open"] as const)
          Object.assign(promises, { [name]: originals[name] });
        syncBuiltinESMExports();
      });
    },
    restore(root, snapshot) {
      rmSync(root, { recursive: true, force: true });
      for (const [name, content] of snapshot) {
        mkdirSync(path.dirname(`${root}/${name}x`), { recursive: true });
        if (!name.endsWith("/")) writeFileSync(`${root}/${name}`, content);
      }
    },
    setWritable(roots, isWritable) {
      for (const root of roots)
        for (const { name, isFile } of [{ name: root, isFile: false }, ...entriesOf(root)])
          if (!isFile) chmodSync(name, isWritable ? 0o755 : 0o555);
    },
  };
}

export function bucketPlace(store: ObjectServer): KillPlace {
  const prefixOf = (root: string): string => `${root.slice("s3://".length)}/`;
  const keysOf = (root: string): readonly string[] =>
    [...store.objects.keys()].filter((key) => key.startsWith(prefixOf(root)));
  const isChange = (method: string): boolean => method !== "GET" && method !== "HEAD";
  return {
    root: "s3://kills",
    snapshot: (root) =>
      new Map(keysOf(root).map((key) => [key.slice(prefixOf(root).length), store.objects.get(key)?.body as Buffer])),
    async watch(work, observe) {
      store.fail = ({ method }) => void (isChange(method) && observe());
      await work().finally(() => (store.fail = () => undefined));
    },
    restore(root, snapshot) {
      for (const key of keysOf(root)) store.objects.delete(key);
      for (const [name, content] of snapshot) store.put(prefixOf(root) + name, content);
    },
    setWritable(_roots, isWritable) {
      store.fail = ({ method }) => (!isWritable && isChange(method) ? [403, "AccessDenied"] : undefined);
    },
  };
}

/** Runs a writer, and returns the distinct states from the one before it to the one after it. */
export async function killPointsOf(
  place: KillPlace,
  root: string,
  write: () => Promise<unknown>,
): Promise<readonly Snapshot[]> {
  const states = new Map<string, Snapshot>();
  const observe = (): void => {
    const snapshot = place.snapshot(root);
    states.set(
      [...snapshot]
        .map(([name, { length }]) => `${name} ${length}`)
        .sort()
        .join(),
      snapshot,
    );
  };
  observe();
  await place.watch(write, observe);
  observe();
  return [...states.values()];
}
