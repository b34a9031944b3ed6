// The members of the two ensembles that run in this instance. An address in the environment replaces one.
import { startMember, type CoordServer } from "@tutti/coord/server";
import { startKafkaMember, type KafkaMember } from "@tutti/topics/server";
import { loggerOf, settings } from "./settings.ts";

const {
  SHOP_ID: id,
  SHOP_MEMBERS: members,
  SHOP_DATA: data,
  SHOP_SECRET: secret,
  SHOP_KAFKA_PASSWORD: password,
} = settings;
const common = { id, ...(secret !== undefined && { secret: Buffer.from(secret) }) };

export function startCoord(): Promise<CoordServer> {
  const servers = new Map(members.map(([host, port], index) => [index + 1, { host, port }]));
  return startMember({ ...common, servers, dataDir: `${data}/coord`, logger: loggerOf("coord") });
}

export function startTopics(): Promise<KafkaMember> {
  const servers = new Map(members.map(([host, , port, clientPort], index) => [index + 1, { host, port, clientPort }]));
  const login = password !== undefined && {
    sasl: { users: { shop: password }, mechanisms: ["SCRAM-SHA-512"] as const },
  };
  return startKafkaMember({ ...common, ...login, servers, directory: `${data}/topics`, logger: loggerOf("topics") });
}
