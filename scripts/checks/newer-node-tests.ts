/** Tests that run from Node.js 22.22 on, because the Kafka client needs that version. */
export const newerNodeTests: readonly string[] = [
  "packages/dataset/test/kafka/client.long.test.ts",
  "packages/topics/test/remote/connect.long.test.ts",
  "packages/topics/test/client/changed-topics.long.test.ts",
  "packages/topics/test/client/codecs.long.test.ts",
  "packages/topics/test/client/untyped-calls.long.test.ts",
  "packages/topics/test/security/acls.long.test.ts",
  "packages/topics/test/options.long.test.ts",
  "packages/topics/test/stored/0.1.3.long.test.ts",
  "scripts/test/timeouts.long.test.ts",
];
