import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runEnsembleCommand } from "@tutti/consensus/internal";
import { createAuthority, freePorts, hasOpenssl, scratchFolder } from "@tutti/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { ensembleProgram } from "../../../src/cli/ensemble-program.ts";
import { readConfig } from "../../../src/cli/read-config.ts";
import { type MemberOptions, startMember } from "../../../src/server/index.ts";

/** Two servers with different host names. `more` has further lines of zoo.cfg. */
async function createSite() {
  const root = scratchFolder();
  const [first, second] = await freePorts(2);
  const entries = [`server.1=127.0.0.1:${first}:0`, `server.2=localhost:${second}:0`];
  const log: string[] = [];
  const note = (line: string) => void log.push(line);
  const write = (name: string, text: string) => (writeFileSync(join(root, name), text), join(root, name));
  const configOf = (size: number, more: string[]) =>
    write("zoo.cfg", [`dataDir=${root}`, "standaloneEnabled=false", ...entries.slice(0, size), ...more].join("\n"));
  /** A server lists itself and those before it. */
  const start = async (id: number, more: string[] = []) => {
    write("myid", String(id));
    const { servers, linkTls } = (await readConfig(configOf(id, more), {})).options as MemberOptions;
    const logger = { debug() {}, info: note, warn: note, error: note };
    const server = await startMember({
      id,
      servers,
      linkTls,
      logger,
      dataDir: join(root, String(id)),
      onLinkProblem: ({ message }) => note(message),
    });
    onTestFinished(() => server.close());
    return server;
  };
  const run = async (command: string, more: string[] = []) => {
    let output = "";
    const isOk = await runEnsembleCommand(
      ensembleProgram,
      [...command.split(" "), "--config", configOf(2, more)],
      (line) => (output += `${line}\n`),
    );
    return `${output}${isOk ? "succeeded" : "failed"}`;
  };
  return { write, start, run, log: () => log.join("\n"), add: `members add ${entries[1]}` };
}

test("a server without a vote is ready, and status, metrics and the log name it", async () => {
  const { start, run, log, add } = await createSite();
  const first = await start(1);
  await first.serving;
  await (
    await start(2)
  ).serving;
  expect(await run("status")).toMatch(
    /tolerates 0 more failures; server 2 runs without a vote\n.*members add.*\nfailed/,
  );
  expect(await run("status --json")).toMatch(/"hasVote":true.*"hasVote":false,"toleratedFailures":0}]\nfailed/);
  expect(first.readMetrics()).toMatch(/^tolerated_failures 0$[^]*^server_without_vote{server="2"} 1$/m);
  await expect.poll(log).toContain("server 2 runs without a vote");
  await expect.poll(log).toContain("server 2 is not a member");
  await run(add);
  await expect.poll(() => run("status")).toMatch(/more failures\nsucceeded/);
});

describe.runIf(hasOpenssl)("with TLS and no secret", () => {
  async function createSecureSite() {
    const site = await createSite();
    const authority = createAuthority();
    onTestFinished(() => authority.close());
    let count = 0;
    const as = (names: string) => {
      const { key, cert } = authority.issue(`/CN=holder${(count += 1)}`, names);
      return [
        "sslQuorum=true",
        `ssl.quorum.keyStore.location=${site.write(`${count}.pem`, key + cert)}`,
        `ssl.quorum.trustStore.location=${site.write("ca.pem", authority.cert)}`,
      ];
    };
    return { ...site, as };
  }

  test("only servers and operators may connect, and a new server only once it is added", async () => {
    const { start, run, log, add, as } = await createSecureSite();
    const operators = "tutti.operatorNames=other.example, ops.example";
    await (
      await start(1, [...as("IP:127.0.0.1"), operators])
    ).serving;
    const second = await start(2, [...as("DNS:localhost"), operators]);
    await expect.poll(log).toContain("(DNS:localhost) names no server");
    expect(second.checkHealth().isHealthy).toBe(false);
    await expect(run(add, as("DNS:billing.example"))).rejects.toThrow(/billing.example.*tutti.operatorNames/);
    await run(add, as("DNS:ops.example"));
    expect(await run("members", as("DNS:localhost"))).toMatch(/1 +voter.*\n2 +voter/);
  });

  test.each(["hostnameVerification", "clientHostnameVerification"])("%s=false accepts any name", async (key) => {
    const { start, run, as } = await createSecureSite();
    await (
      await start(1, [...as("IP:127.0.0.1"), `ssl.quorum.${key}=false`])
    ).serving;
    expect(await run("members", as("DNS:billing.example"))).toMatch(/succeeded/);
  });
});
