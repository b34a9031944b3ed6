import { createHash } from "node:crypto";
import { configurableOf, settingsOf } from "../../shipping/program/package-settings.ts";
import { codeBehind } from "../../shipping/project/files-behind.ts";
import { programKey, type SettingHashes } from "../../shipping/state/thread-profile.ts";

/** Bounded by the modules of the program. */
const hashesOfFiles = new Map<string, string>();

/** Describes how this program configures the packages behind some specifiers. */
export function settingHashesOf(specifiers: readonly string[]): SettingHashes {
  const ofPackages = configurableOf(specifiers).map((name): [string, string] => {
    const files = new Set(settingsOf([name]).map(({ file }) => file));
    return [name, [...files].map(hashOfFile).sort().join()];
  });
  return { ...Object.fromEntries(ofPackages), [programKey]: hashOf(process.argv[1] ?? "") };
}

/** The values of a setting can come from any part of its file, and from the files that it imports. */
function hashOfFile(file: string): string {
  if (!hashesOfFiles.has(file)) hashesOfFiles.set(file, hashOf(codeBehind(file)));
  return hashesOfFiles.get(file)!;
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
