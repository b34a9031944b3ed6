import { hash } from "node:crypto";
import { relative } from "node:path";
import { BaseSequencer, type TestSpecification } from "vitest/node";

/**
 * Shuffles the files of each project by the seed, and keeps the projects apart. Vitest reuses a process only if the next file belongs to
 * the same project, so its own shuffle loads the sources again for almost every file.
 */
export class ShuffleInProjects extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root, sequence } = this.ctx.config;
    const rankOf = ({ moduleId }: TestSpecification): string =>
      hash("sha1", `${sequence.seed} ${relative(root, moduleId)}`);
    return Promise.resolve(
      files.toSorted((a, b) => a.project.name.localeCompare(b.project.name) || rankOf(a).localeCompare(rankOf(b))),
    );
  }
}
