import { programKey, type SettingHashes } from "../../shipping/state/thread-profile.ts";

/** The settings that programs have given packages on one thread of a worker. They cannot be undone. */
export class MadeSettings {
  readonly #byPackage: Map<string, { readonly hash: string; readonly programs: Set<string | undefined> }> = new Map();

  /** Records work that {@link allows} has accepted. */
  add({ [programKey]: program, ...hashes }: SettingHashes = {}): void {
    for (const [name, hash] of Object.entries(hashes)) {
      if (hash === "") continue;
      if (!this.#byPackage.has(name)) this.#byPackage.set(name, { hash, programs: new Set() });
      this.#byPackage.get(name)?.programs.add(program);
    }
  }

  /**
   * False if the work could see settings that are not its own. It may reach a package that it does not name, by
   * `import()` or through another package. So only the programs that have made the settings may leave the package out.
   */
  allows(wanted: SettingHashes = {}): boolean {
    for (const [name, { hash, programs }] of this.#byPackage)
      if (Object.hasOwn(wanted, name) ? wanted[name] !== hash : !programs.has(wanted[programKey])) return false;
    return true;
  }
}
