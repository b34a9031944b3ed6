import { hash } from "node:crypto";
import type { QueryScope } from "../../base/queries/query-scope.ts";
import { versionKey } from "../../files/file-version.ts";
import { findFiles } from "../../files/find-files.ts";
import { isRemote } from "../../files/location.ts";
import type { FactsOf, ScanFacts } from "../../plan/passes/order/row-keys.ts";
import type { ScanNode } from "../../plan/nodes/plan-node.ts";
import { partsWithCached } from "../../plan/traits/plan-traits.ts";
import type { ResolvedPlan } from "../../plan/nodes/resolved-plan.ts";
import { foldPlan } from "../../plan/nodes/walk-plan.ts";
import { settingsOf } from "../../plan/nodes/read-settings.ts";

export interface WantedFacts {
  /** True if the files are on the machine of this process, unless their names are URLs. */
  readonly isEmbedded: boolean;
  /** True if remote files and tables are worth their requests. */
  readonly hasAllVersions: boolean;
}

type Wanted = WantedFacts & { readonly isCached: (node: ResolvedPlan) => boolean };

/** The facts of the scans that only caches read. Their rows do not follow the files. */
const ofCaches: WeakMap<ScanNode, Promise<ScanFacts | undefined>> = new WeakMap();

/** Lists the files that a plan reads. */
export async function factsOfScans(plan: ResolvedPlan, scope: QueryScope, wanted: Wanted): Promise<FactsOf> {
  const scansOf = (partsOf: typeof partsWithCached): ReadonlySet<ScanNode> => {
    const scans = new Set<ScanNode>();
    foldPlan(plan, (node) => node.kind === "scan" && scans.add(node.scan), partsOf);
    return scans;
  };
  const read = scansOf((node) => (wanted.isCached(node) ? [] : partsWithCached(node)));
  const entries = Array.from(scansOf(partsWithCached), async (scan) => {
    // The query reports a missing input itself.
    const found =
      (read.has(scan) ? undefined : ofCaches.get(scan)) ?? factsOf(scan, scope, wanted).catch(() => undefined);
    if (!read.has(scan)) ofCaches.set(scan, found);
    return [scan, await found] as const;
  });
  const facts = new Map(await Promise.all(entries));
  return (scan) => facts.get(scan);
}

async function factsOf(
  scan: ScanNode,
  { signal }: QueryScope,
  { isEmbedded, hasAllVersions }: Wanted,
): Promise<ScanFacts | undefined> {
  if (scan.source !== undefined && hasAllVersions) {
    const files = await (await import("./describe-frame.ts")).filesOfTable(scan, signal);
    return { version: files && hash("sha256", JSON.stringify(files)) };
  }
  if (scan.source !== undefined || scan.format === "external") return undefined;
  const isLocal = !scan.paths.some((name) => isRemote(name));
  if (isLocal ? !isEmbedded : !hasAllVersions) return undefined;
  const options = { isRecursive: true, isRaw: settingsOf(scan).rawFiles, signal };
  const files = (await Promise.all(scan.paths.map((name) => findFiles(name, options)))).flat();
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  // A file that is named twice would have each key twice.
  const isPlain = isLocal && new Set(files.map(({ path }) => path)).size === files.length;
  return {
    // Only random values need it, and loading `node:crypto` takes as long as a small query.
    get version() {
      return hash("sha256", files.map((file) => `${file.path}:${versionKey(file)}`).join("|"));
    },
    ...(isPlain && { local: { fileCount: files.length, bytes } }),
  };
}
