import { callSiteOutside, foldersOfPackage } from "@tutti/stdx/call-site";

const inside: readonly string[] = foldersOfPackage("dataset", import.meta.url);

/** Returns the position of the first caller outside of this package, as `file:line:column`. */
export function callSite(framesMax: number = 20): string | undefined {
  return callSiteOutside(inside, framesMax);
}
