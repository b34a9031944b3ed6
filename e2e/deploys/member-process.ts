import { type ChildProcess, fork } from "node:child_process";
import path from "node:path";
import type { MemberRequest, MemberResponse, MemberSettings } from "./shop-member.ts";

const lost: Omit<MemberResponse, "call"> = { error: { code: "closed", message: "the process has ended" } };

/** One run of `shop-member.ts`. */
export class MemberProcess {
  readonly settings: MemberSettings;
  /** Resolves when the replica has opened, or the process has ended. */
  readonly started: Promise<unknown>;
  readonly ended: Promise<void>;
  /** The standard error of a process that has ended by itself; otherwise undefined. */
  failure: string | undefined;
  readonly #child: ChildProcess;
  readonly #open = new Map<number, (response: Omit<MemberResponse, "call">) => void>();
  #callCount = 0;
  #isEnding = false;

  constructor(settings: MemberSettings) {
    this.settings = settings;
    const program = path.join(import.meta.dirname, "shop-member.ts");
    const execArgv = ["--conditions=@tutti/source"];
    const child = fork(program, [JSON.stringify(settings)], { execArgv, stdio: ["ignore", "inherit", "pipe", "ipc"] });
    this.#child = child;
    let output = "";
    child.stderr?.on("data", (text: Buffer) => (output += text.toString()));
    this.started = new Promise((resolve) => this.#open.set(0, resolve));
    child.on("message", (response: MemberResponse) => {
      this.#open.get(response.call)?.(response);
      this.#open.delete(response.call);
    });
    const events = [
      new Promise((resolve) => child.once("exit", resolve)),
      new Promise((resolve) => child.stderr?.once("close", resolve)),
    ];
    this.ended = Promise.all(events).then(() => {
      if (!this.#isEnding) this.failure = output;
      for (const resolve of this.#open.values()) resolve(lost);
    });
  }

  call(request: MemberRequest): Promise<Omit<MemberResponse, "call">> {
    if (!this.#child.connected || this.#open.has(0)) return Promise.resolve(lost);
    const call = (this.#callCount += 1);
    return new Promise((resolve) => {
      this.#open.set(call, resolve);
      this.#child.send({ call, request }, (error) => error && resolve(lost));
    });
  }

  end(how: "kill" | "close"): Promise<void> {
    this.#isEnding = true;
    if (how === "close" && this.#child.connected) this.#child.disconnect();
    else this.#child.kill("SIGKILL");
    return this.ended;
  }
}
