import { spawn } from "node:child_process";
import { once } from "node:events";

/** Starts the built application, and returns its answer for a path. */
export async function answerOfNext(folder: string, path: string): Promise<string> {
  const args = ["../node_modules/next/dist/bin/next", "start", "--hostname", "127.0.0.1", "--port", "0"];
  const child = spawn(process.execPath, args, { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
  try {
    const address = await new Promise<string>((resolve, reject) => {
      let output = "";
      child.once("exit", () => reject(new Error(`next start ended: ${output}`)));
      child.stdout.on("data", (chunk: Buffer) => {
        output += chunk.toString("utf8");
        const [found] = /http:\/\/127\.0\.0\.1:\d+/.exec(output) ?? [];
        if (found !== undefined && output.includes("Ready")) resolve(found);
      });
    });
    return await (await fetch(address + path)).text();
  } finally {
    const ended = once(child, "exit");
    child.kill();
    await ended;
  }
}
