import type { Tally } from "@tutti/testkit";
import { connectTopics, openTopics, type PortableTopics } from "../../src/index.ts";
import { startKafkaServer } from "../../src/server/index.ts";
import { RealServers } from "../failover/real-servers.ts";
import { contract } from "./contract.ts";

/** Runs the contract in this process, on our server, on Apache Kafka, and on our ensemble, there also with killed leaders. */
export async function checkContract(apache: string, tally: Tally): Promise<void> {
  const check = async (
    place: string,
    opening: Promise<PortableTopics>,
    disturb?: () => Promise<void>,
  ): Promise<void> => {
    await using topics = await opening;
    console.log(`contract: ${place}`);
    for (const { title, run } of contract) await tally.check(`${place}: ${title}`, () => run(topics, disturb));
  };
  await check("in this process", openTopics());
  await using server = await startKafkaServer();
  await check("our server", connectTopics(server.address));
  await check("Apache Kafka", connectTopics(apache));
  const ensemble = await RealServers.open();
  let restarting = Promise.resolve();
  const killLeader = async (): Promise<void> => {
    await restarting;
    const leader = await ensemble.leader("leader");
    await ensemble.kill(leader);
    restarting = ensemble.start(leader);
  };
  try {
    await using first = await connectTopics(ensemble.brokers);
    await first.openTopic("leader");
    await check("our ensemble", connectTopics(ensemble.brokers));
    await check("our ensemble, with killed leaders", connectTopics(ensemble.brokers), killLeader);
  } finally {
    await restarting;
    await ensemble.close();
  }
}
