import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { packForWorkers } from "../../shipping/project/pack-project.ts";
import type { ProjectOptions } from "../../shipping/project/project-options.ts";

/** The archive from which workers start. It is packed once, so that replacements have the same packages. */
export interface ProgramArchive {
  file(): Promise<string>;
  close(): void;
}

/** `given`: a file of the user. undefined: a temporary one is packed. */
export function openProgramArchive(given: string | undefined, project: ProjectOptions | undefined): ProgramArchive {
  let folder: string | undefined;
  let packed = given;
  return {
    async file() {
      if (packed !== undefined) return packed;
      folder ??= mkdtempSync(path.join(tmpdir(), "tutti-program-"));
      const file = path.join(folder, "program.tar.gz");
      await packForWorkers(file, project);
      return (packed = file);
    },
    close() {
      if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
    },
  };
}
