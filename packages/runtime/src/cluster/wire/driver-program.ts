import type { OptionNames } from "@tutti/stdx";
import type { Logger } from "../../logger.ts";
import { checkProject, type ProjectOptions } from "../../shipping/project/project-options.ts";
import { createProjectSnapshot, type ProjectSnapshot } from "../../shipping/project/project-snapshot.ts";
import { stateNames, threadStateOf, type StateOptions } from "../../shipping/state/state-options.ts";
import { createStateWatch, type StateWatch } from "../../shipping/state/state-watch.ts";
import { UsedPackages } from "./used-packages.ts";

/** The files and the state that a driver gives to workers. */
export interface ProgramOptions extends StateOptions {
  /** Chooses the files of the project that are sent. {@link listProject} shows them. */
  readonly project?: ProjectOptions | undefined;
}

export const programNames: OptionNames<ProgramOptions> = { ...stateNames, project: true };

/** The surroundings of a driver's functions. */
export interface DriverProgram {
  readonly snapshot: ProjectSnapshot;
  readonly packages: UsedPackages;
  readonly watch: StateWatch;
  readonly logger: Logger | undefined;
}

/** Checks the options. It reads the project only when a function needs it. */
export function createDriverProgram(caller: string, options: ProgramOptions, driver?: string): DriverProgram {
  const state = threadStateOf(options);
  const project = checkProject(caller, options.project);
  const snapshot = createProjectSnapshot(project, state, options.logger);
  const packages = new UsedPackages(project.root);
  return {
    snapshot: {
      ...snapshot,
      bundleFor(imports) {
        const bundle = snapshot.bundleFor(imports);
        packages.addImports({ ...imports, modules: [...imports.modules, ...state.setup] });
        return bundle;
      },
    },
    packages,
    logger: options.logger,
    watch: createStateWatch({ ...state, isRemote: true, driver }),
  };
}
