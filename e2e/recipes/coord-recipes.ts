import { strict as assert } from "node:assert";
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { eventually } from "@tutti/testkit";
import { shownCommand, shownFile } from "./guide-page.ts";
import type { Recipe } from "./recipes.ts";

const nestService = `import { Injectable, type OnModuleDestroy } from "@nestjs/common";
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";

@Injectable()
export class ReportService implements OnModuleDestroy {
  private readonly session = connect({ directory: process.env.LOCKS ?? ".tutti" });
  async tryReport() {
    return (await createLock(await this.session, "/report").tryAcquire()) !== undefined;
  }
  async onModuleDestroy() {
    await (await this.session).close();
  }
}
`;

const nestTest = `import { mkdtempSync } from "node:fs";
import { Test } from "@nestjs/testing";
import { connect } from "@tutti/coord";
import { createLock } from "@tutti/coord/recipes";
import { startServer } from "@tutti/coord/server";
import { openTopics } from "@tutti/topics";
import { ReportService } from "./report.service";

jest.setTimeout(60_000);

test("two applications exclude each other, also under fake timers", async () => {
  jest.useFakeTimers();
  process.env.LOCKS = mkdtempSync("locks-");
  const start = () => Test.createTestingModule({ providers: [ReportService] }).compile();
  const [first, second] = [await start(), await start()];
  expect(await first.get(ReportService).tryReport()).toBe(true);
  expect(await second.get(ReportService).tryReport()).toBe(false);
  await first.close();
  expect(await second.get(ReportService).tryReport()).toBe(true);
  await second.close();
});

test("a server and topics store their data", async () => {
  jest.useFakeTimers();
  const server = await startServer({ dataDir: mkdtempSync("data-") });
  const session = await connect(server);
  expect(await createLock(session, "/a").hold(async () => 1)).toBe(1);
  await session.close();
  await server.close();
  jest.useRealTimers();
  await (await openTopics({ directory: mkdtempSync("topics-") })).close();
});
`;

/** The settings of the guide for services that use `@tutti/coord`. */
export const coordRecipes: Readonly<Record<string, Recipe>> = {
  async pm2(project) {
    project.write("pm2/scheduler.mjs", shownFile("scheduler.mjs"));
    const home = path.join(project.folder, "pm2/home");
    // pm2 would ask its maker for a newer version.
    const env = { HOME: home, PM2_HOME: home, PM2_DISABLE_VERSION_CHECK: "true", PM2_DISCRETE_MODE: "true" };
    const run = (command: readonly string[]): string => project.run(command, { cwd: "pm2", env });
    const ticks = (): string[] =>
      globSync("logs/*-out*.log", { cwd: home }).flatMap(
        (log) => readFileSync(path.join(home, log), "utf8").match(/^report.*/gm) ?? [],
      );
    const afterTicks = (count: number): Promise<void> => eventually(() => assert.ok(ticks().length >= count));
    try {
      run(shownCommand("pm2 start"));
      await afterTicks(3);
      run(shownCommand("pm2 reload"));
      await afterTicks(ticks().length + 3);
    } finally {
      run(["npx", "pm2", "kill"]);
    }
    assert.deepEqual(ticks(), [...new Set(ticks())]);
  },

  "hot reloading"(project) {
    project.write("hot/jobs.mjs", shownFile("jobs.mjs"));
    const reloads = `import { once } from "node:events";
console.log = (text) => process.emit("run", text);
for (const version of [1, 2, 3]) await import(\`./jobs.mjs?\${version}\`);
const [text] = await once(process, "run");
const { session } = await globalThis.tuttiJobs;
process.stdout.write([text, (await session.children("/schedules/cleanup/leader")).length].join());
process.exit();`;
    project.write("hot/main.mjs", reloads);
    assert.equal(project.run(["node", "main.mjs"], { cwd: "hot" }), "cleaning up,1");
  },

  nestjs(project) {
    const compilerOptions = {
      module: "nodenext",
      target: "es2023",
      isolatedModules: true,
      types: ["jest", "node"],
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    };
    project.write("nest/package.json", '{ "private": true }');
    project.write("nest/tsconfig.json", JSON.stringify({ compilerOptions }));
    project.write("nest/report.service.ts", nestService);
    project.write("nest/report.spec.ts", nestTest);
    project.write("nest/prices.spec.ts", shownFile("prices.spec.ts"));
    project.write("nest/jest.config.js", shownFile("jest.config.js, in a NestJS project"));
    project.run(["npx", "jest"], { cwd: "nest" });
  },
};
