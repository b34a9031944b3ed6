import { appendFile, rename } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";

const pages = ["/", "/search", "/cart", "/pay", "/help"];
const agents = ["Mozilla/5.0 (X11; Linux x86_64)", "curl/8.9.1"];

export interface LogOptions {
  readonly fileCount: number;
  /** Number of requests in each file. */
  readonly lineCount: number;
}

/** Plays a web server: writes the log of ten minutes within a second, and rotates it. It is the same every time. Payments often fail from 12:06. */
export async function writeLogs(log: string, { fileCount, lineCount }: LogOptions): Promise<void> {
  const random = numbersFrom(2026);
  const below = (limit: number): number => Math.floor(random() * limit);
  const two = (value: number): string => String(value).padStart(2, "0");
  for (let file = 0; file < fileCount; file += 1) {
    const lines: string[] = [];
    for (let index = 0; index < lineCount; index += 1) {
      const second = Math.floor((600 * (file * lineCount + index)) / (fileCount * lineCount));
      const minute = Math.floor(second / 60);
      const page = pages[Math.floor(random() ** 2 * pages.length)] ?? "/";
      const isBroken = page === "/pay" && (minute === 6 || minute === 7);
      const status = isBroken && below(10) < 9 ? 503 : below(200) === 0 ? 500 : below(30) === 0 ? 404 : 200;
      const tookMs = 5 + below(40) + (status === 503 ? 2000 : 0);
      const time = `[23/Nov/2026:12:${two(minute)}:${two(second % 60)} +0000]`;
      const bytes = status === 200 ? below(20_000) : "-";
      const client = `10.0.${below(4)}.${below(250)}`;
      const agent = agents[below(agents.length)] ?? "";
      lines.push(`${client} - - ${time} "GET ${page} HTTP/1.1" ${status} ${bytes} "-" "${agent}" ${tookMs}`);
      // Real logs have such lines, too.
      if (below(5000) === 0) lines.push("=== log rotated ===");
    }
    if (file > 0) await rename(log, `${log}-2026112${file}`);
    for (let first = 0; first < lines.length; first += 2_000) {
      await appendFile(log, `${lines.slice(first, first + 2_000).join("\n")}\n`);
      await delay(40);
    }
  }
}

/** Returns pseudo-random numbers in [0, 1). A linear congruential generator is good enough for a log. */
function numbersFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
