/** Tests of dataset and topics that run from Node.js 22.22 on: the Kafka client needs that version, and `setDefaultCACertificates` 22.19. */
export const newerNodeTests: readonly string[] = [
  "test/kafka/client.test.ts",
  "test/remote/connect.test.ts",
  "test/files/http-download.test.ts",
  "test/remote/hdfs.test.ts",
];
