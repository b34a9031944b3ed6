import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { CoordError } from "../../coord-error.ts";

/** Folder of Tutti's files in a `dataDir` of ZooKeeper. `myid` and ZooKeeper's own files stay beside it. */
const folder = "tutti";

/** A log segment or a snapshot. */
const dataFile = /^(log-\d{10}|snapshot-[\da-f]{16})$/;

/** True if a replica has stored something in the directory. */
export async function hasData(directory: string, pattern: RegExp = dataFile): Promise<boolean> {
  const names = await readdir(directory).catch((thrown: NodeJS.ErrnoException): string[] => {
    if (thrown.code === "ENOENT" || thrown.code === "ENOTDIR") return [];
    throw CoordError.from(thrown, "storage-failed");
  });
  return names.some((name) => pattern.test(name));
}

async function withData(places: readonly string[]): Promise<readonly string[]> {
  const found: string[] = [];
  for (const place of places) if (await hasData(place)) found.push(place);
  if (found.length > 0) return found;
  // A directory that has lost its log is damaged. A start in another place would hide that.
  for (const place of places) if (await hasData(place, /^identity$/)) return [place];
  return [];
}

/**
 * Returns the directory for the data of a server that is started within a program. `tutti-coord serve` stores it in a
 * folder of its own, which is used if `dataDir` itself has no data.
 */
export async function locateData(dataDir: string): Promise<string> {
  const [found = dataDir] = await withData([dataDir, join(dataDir, folder)]);
  return found;
}

/**
 * Returns the directory for the data of a server with a `zoo.cfg`. Existing data is used where it lies: in `dataDir`,
 * where `startServer` stores it, or in the folder `tutti` of `dataDir` or `dataLogDir`. New data goes to `dataLogDir`
 * if it is set. Throws `invalid-options` if several places have data, because nobody else can know which one is right.
 */
export async function locateConfiguredData(dataDir: string, dataLogDir: string | undefined): Promise<string> {
  const places = [dataDir, join(dataDir, folder), ...(dataLogDir === undefined ? [] : [join(dataLogDir, folder)])];
  const found = await withData([...new Set(places)]);
  if (found.length > 1) {
    const message = `both ${found.join(" and ")} contain server data; move the stale directory away`;
    throw new CoordError("invalid-options", message);
  }
  return found[0] ?? join(dataLogDir ?? dataDir, folder);
}

/** A snapshot or log of ZooKeeper. */
const apacheFile = /^(snapshot|log)\.[\da-f]+/;

/**
 * Throws `storage-foreign` if a new server would start in `directory` beside the data of ZooKeeper, because its clients
 * would find an empty tree.
 */
export async function checkNoApacheData(directory: string, zooDataDir: string): Promise<void> {
  const apache = join(zooDataDir, "version-2");
  if (!(await hasData(apache, apacheFile)) || (await hasData(directory))) return;
  const problem = `${zooDataDir} has data of Apache ZooKeeper, which this server does not read`;
  const remedy = `import it first (see tutti-coord import --help), or move ${apache} away to start without it`;
  throw new CoordError("storage-foreign", `${problem}; ${remedy}`);
}
