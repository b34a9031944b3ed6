import { spawnSync } from "node:child_process";

/** Programs that suites need, with a command that succeeds if the program is installed, and its package in Debian and Ubuntu. */
const tools = {
  "c++": { probe: ["c++", "--version"], debian: "build-essential" },
  chromium: { probe: ["chromium", "--version"], debian: "chromium" },
  cmake: { probe: ["cmake", "--version"], debian: "cmake" },
  go: { probe: ["go", "version"], debian: "golang-go" },
  ip: { probe: ["ip", "-V"], debian: "iproute2" },
  javac: { probe: ["javac", "-version"], debian: "default-jdk-headless" },
  kazoo: { probe: ["/usr/bin/python3", "-c", "import kazoo"], debian: "python3-kazoo" },
  mvn: { probe: ["mvn", "-version"], debian: "maven" },
  openssl: { probe: ["openssl", "version"], debian: "openssl" },
  strace: { probe: ["strace", "-V"], debian: "strace" },
  venv: { probe: ["python3", "-c", "import ensurepip, venv"], debian: "python3-venv" },
  zkCli: { probe: ["test", "-x", "/usr/share/zookeeper/bin/zkCli.sh"], debian: "zookeeper" },
} as const;

export type Tool = keyof typeof tools;

/** Returns the commands that install those of the tools that are missing. */
export function commandsToInstall(wanted: readonly Tool[]): readonly (readonly string[])[] {
  const missing = wanted
    .map((name) => tools[name])
    .filter(({ probe: [command, ...args] }) => spawnSync(command, args, { stdio: "ignore" }).status !== 0);
  if (missing.length === 0) return [];
  const asRoot = process.getuid?.() === 0 ? [] : ["sudo", "--non-interactive"];
  const apt = [...asRoot, "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-o", "DPkg::Lock::Timeout=300"];
  return [
    [...apt, "update"],
    [...apt, "install", "--yes", "--no-install-recommends", ...missing.map(({ debian }) => debian)],
  ];
}
