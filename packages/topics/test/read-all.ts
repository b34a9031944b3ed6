import type { PortableTopic, ReadOptions, TopicRecord } from "../src/index.ts";

/** Returns the records that a topic has at present. */
export async function readAll<Value, Key>(
  topic: PortableTopic<Value, Key>,
  options: ReadOptions = {},
): Promise<readonly TopicRecord<Value, Key>[]> {
  const records: TopicRecord<Value, Key>[] = [];
  for await (const record of topic.read(options)) records.push(record);
  return records;
}

export async function valuesOf<Value, Key>(topic: PortableTopic<Value, Key>): Promise<readonly (Value | null)[]> {
  return (await readAll(topic)).map(({ value }) => value);
}
