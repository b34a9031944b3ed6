// One instance: `service.ts ID HTTP_PORT DATA_DIR HOST:PORT HOST:PORT HOST:PORT`, with the addresses for links of all three.
import { createServer, type IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import { connect, text } from "@tutti/coord";
import { openSettings, startSchedule } from "@tutti/coord/recipes";
import { startMember } from "@tutti/coord/server";

const [id = "", httpPort = "", dataDir = "", ...addresses] = process.argv.slice(2);
const servers = new Map(
  addresses.map((address, index) => {
    const { hostname, port } = new URL(`tcp://${address}`);
    return [index + 1, { host: hostname, port: Number(port) }];
  }),
);

// Beyond loopback, the members also need a `secret`. Short ticks allow the short sessions of this example.
const member = await startMember({ id: Number(id), servers, dataDir, tickTimeMs: 500 });

// Listen first, so that the instance can say what it waits for.
let respond = async (_request: IncomingMessage): Promise<readonly [number, string]> => [
  503,
  member.explainWait() ?? "starting",
];
const http = createServer((request, response) => {
  void respond(request)
    .catch((error: unknown) => [500, String(error)] as const)
    .then(([status, body]) => response.writeHead(status).end(body));
}).listen(Number(httpPort), "127.0.0.1");

await member.serving;
const session = await connect(member, { renew: true, sessionTimeoutMs: 3000 });
const settings = await openSettings(session, "/settings", { greeting: { codec: text, default: "Hello" } });
await session.ensurePath("/reports");
const schedule = startSchedule(session, "/schedules/report", {
  id,
  intervalMs: 200,
  missed: "all",
  // A kill can interrupt a run. The next instance then repeats it, so the report may exist already.
  interrupted: "repeat",
  async run({ time, check }) {
    const report = `/reports/${time.getTime()}`;
    if ((await session.exists(report)) !== undefined) return;
    // The guard fails if another instance has taken over.
    await session.transaction().guard(check).create(report, id).commit();
  },
});

respond = async (request) => {
  if (request.method === "PUT") await settings.set("greeting", await readText(request));
  if (request.url === "/reporter") return [200, (await schedule.leader()) ?? ""];
  if (request.url === "/reports") return [200, String((await session.children("/reports")).length)];
  return [200, settings.values.greeting];
};

process.once("SIGTERM", () => {
  // Leave in this order. The session needs its member, which passes the leadership on if it has it.
  const leave = async (): Promise<void> => {
    http.close();
    await schedule.close();
    await settings.close();
    await session.close();
    await member.close();
  };
  void leave();
});
