/** Tests that run from Node.js 22.22 on: the Kafka client needs that version, and `setDefaultCACertificates` and `threadCpuUsage` 22.19. */
export const newerNodeTests: readonly string[] = [
  "test/kafka/client.test.ts",
  "test/remote/connect.test.ts",
  "test/files/http/http-download.test.ts",
  "test/files/hdfs/hdfs.test.ts",
  "test/client/changed-topics.test.ts",
  "test/client/codecs.test.ts",
  "test/client/untyped-calls.test.ts",
  "test/security/acls.test.ts",
  "test/closure/capture.test.ts",
];
