import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../scripts/release/run.mjs";

/** A user's project. Its folder is outside the checkout, so that imports find only what it has installed. */
export interface Project {
  readonly folder: string;
  write(name: string, text: string): void;
  /** Runs a program, and returns its standard output. Throws with its whole output if it fails. */
  run(command: readonly string[], options?: { readonly cwd?: string; readonly env?: NodeJS.ProcessEnv }): string;
}

/** The start of a command that installs packages. It soon replaces a stalled connection, for which npm would wait five minutes. */
export const installation: readonly string[] = [
  ...["npm", "install", "--loglevel=error", "--no-audit", "--no-fund", "--prefer-offline"],
  ...["--fetch-timeout=60000", "--fetch-retries=6", "--fetch-retry-mintimeout=200"],
];

const environment = {
  ...process.env,
  // Next.js would report its use.
  NEXT_TELEMETRY_DISABLED: "1",
  CI: "1",
  // pnpm sets these. The first leads into the checkout, and the second makes our scripts skip the build.
  NODE_PATH: undefined,
  npm_config_user_agent: undefined,
};

const temporaryFolders: string[] = [];
process.on("exit", () => {
  for (const folder of temporaryFolders) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
});

/** Creates a project and installs packages into it. It is removed when this process exits. */
export function createProject(packages: readonly string[] = []): Project {
  // The space finds paths that lack quotes, and URLs that are used as paths.
  const project = projectIn(realpathSync(mkdtempSync(path.join(tmpdir(), "tutti project-"))));
  temporaryFolders.push(project.folder);
  project.write("package.json", JSON.stringify({ name: "project", private: true, type: "module" }));
  if (packages.length > 0) project.run([...installation, ...packages]);
  return project;
}

export function projectIn(folder: string): Project {
  return {
    folder,
    write(name, text) {
      const file = path.join(folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text);
    },
    run: (command, { cwd = ".", env } = {}) =>
      run(command, { cwd: path.join(folder, cwd), env: { ...environment, ...env } }),
  };
}
