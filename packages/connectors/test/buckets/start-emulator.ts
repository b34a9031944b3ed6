import { spawn } from "node:child_process";
import { tmpdir } from "node:os";
import { eventually, freePorts, keepOutput } from "@tutti/testkit";

/** Starts an HTTP server that ends with this process. Returns its address. */
export async function startEmulator(
  program: string,
  argsOf: (port: number) => readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const [port = 0] = await freePorts(1);
  const child = spawn(program, argsOf(port), { cwd: tmpdir(), env, stdio: ["ignore", "pipe", "pipe"] });
  const output = keepOutput(child);
  process.once("exit", () => child.kill("SIGKILL"));
  const address = `http://127.0.0.1:${port}`;
  const isUp = await eventually(async () => child.exitCode === null && (await fetch(address)).status > 0).catch(
    () => false,
  );
  if (!isUp) throw new Error(`${program} did not start\n${output()}`);
  return address;
}
