import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { freePorts } from "@tutti/testkit";
import type { Scene } from "./scene.ts";

/** An ensemble of `tutti-coord serve` processes. */
export interface ThreeServers {
  readonly connectString: string;
  /** Ports for links between the servers, by id from 1. */
  readonly linkPorts: readonly number[];
  /** Returns the mode that a server reports; undefined if it does not serve. */
  modeOf(id: number): Promise<string | undefined>;
  /** Starts a server that does not run. `linkPorts`: the ports at which it reaches the others. */
  start(id: number, linkPorts?: readonly number[]): void;
  /** Kills the leader, and starts it again when the others have elected a new one. */
  killLeader(): Promise<void>;
}

const cli = fileURLToPath(new URL("../../src/cli/main.ts", import.meta.url));
const ids = [1, 2, 3];

/** Starts three servers with the settings of ZooKeeper's sample configuration, on loopback. */
export async function startThreeServers(scene: Scene): Promise<ThreeServers> {
  const ports = await freePorts(9);
  const linkPorts = ports.slice(3, 6);
  const start = (id: number, reached: readonly number[] = linkPorts): void => {
    const members = ids.map((other) => `server.${other}=127.0.0.1:${reached[other - 1]}:${ports[other + 5]}`);
    const own = [`dataDir=${scene.directory}/coord${id}`, `clientPort=${ports[id - 1]}`, "clientPortAddress=127.0.0.1"];
    const lines = ["tickTime=2000", "initLimit=10", "syncLimit=5", "4lw.commands.whitelist=*", ...own, ...members];
    scene.write(`coord${id}/myid`, String(id));
    const config = scene.write(`coord${id}.cfg`, lines.join("\n"));
    scene.start(`coord${id}`, [process.execPath, "--conditions=@tutti/source", cli, "serve", "--config", config]);
  };
  const modeOf = async (id: number): Promise<string | undefined> => {
    const socket = connect(ports[id - 1] ?? 0, "127.0.0.1");
    socket.write("srvr");
    return /Mode: (\w+)/.exec(await text(socket).catch(() => ""))?.[1];
  };
  let leader = 0;
  const hasLeader = async (): Promise<boolean> => {
    leader = (await Promise.all(ids.map(modeOf))).indexOf("leader") + 1;
    return leader > 0;
  };
  for (const id of ids) start(id);
  await scene.until("the ensemble has a leader", hasLeader);
  return {
    connectString: ids.map((id) => `127.0.0.1:${ports[id - 1]}`).join(","),
    linkPorts,
    modeOf,
    start,
    killLeader: async () => {
      await scene.until("the ensemble still has a leader", hasLeader);
      const killed = leader;
      scene.kill(`coord${killed}`);
      await scene.until(
        "the ensemble has another leader after a kill",
        async () => (await hasLeader()) && leader !== killed,
      );
      start(killed);
      await scene.until("the killed server follows", async () => (await modeOf(killed)) === "follower");
    },
  };
}
