// Sends a record for each line of a file, with the Node.js client that the first argument names. `check-logins.ts` describes the others.
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { Producer, stringSerializers } from "@platformatic/kafka";
import { Kafka, logLevel, type SASLOptions } from "kafkajs";
import { connectTopics } from "../../src/index.ts";

interface Login {
  readonly address: string;
  readonly tls?: { readonly ca: string; readonly cert?: string; readonly key?: string };
  readonly sasl?: { readonly mechanism: "PLAIN"; readonly username: string; readonly password: string };
}

const [client = "", file = "", topic = ""] = process.argv.slice(2);

const senders: Readonly<Record<string, (login: Login, value: string) => Promise<unknown>>> = {
  async kafkajs({ address, tls, sasl }, value) {
    const login = sasl && { sasl: { ...sasl, mechanism: sasl.mechanism.toLowerCase() } as SASLOptions };
    const options = { brokers: [address], ssl: tls ?? false, logLevel: logLevel.NOTHING, retry: { retries: 0 } };
    const producer = new Kafka({ ...options, ...login, connectionTimeout: 10_000 }).producer();
    try {
      await producer.connect();
      await producer.send({ topic, messages: [{ value }] });
    } finally {
      await producer.disconnect();
    }
  },
  async platformatic({ address, ...security }, value) {
    const producer = new Producer({
      clientId: "test",
      bootstrapBrokers: [address],
      serializers: stringSerializers,
      retries: 0,
      ...security,
    });
    try {
      await producer.send({ messages: [{ topic, value }] });
    } finally {
      await producer.close();
    }
  },
  async connectTopics({ address, ...security }, value) {
    await using topics = await connectTopics(address, { ...security, connectTimeoutMs: 0 });
    await (await topics.openTopic(topic)).send({ value });
  },
};

for (const line of readFileSync(file, "utf8").split("\n")) {
  const [name = "", address = "", mechanism, password = "", ca, identity] = line.split("\t");
  const pem = identity ? readFileSync(identity, "utf8") : undefined;
  const login: Login = {
    address,
    ...(ca && { tls: { ca: readFileSync(ca, "utf8"), ...(pem && { cert: pem, key: pem }) } }),
    ...(mechanism && { sasl: { mechanism: mechanism as "PLAIN", username: "ada", password } }),
  };
  const describe = (thrown: unknown): string =>
    `rejected ${inspect(thrown, { depth: 4 }).replaceAll(/\n\s*(at .*)?/g, " ")}`;
  console.log(await senders[client]?.(login, name).then(() => "stored", describe));
}
// A client may keep a timer of a failed connection.
process.exit();
