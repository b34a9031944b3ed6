import { DatasetError } from "../../base/dataset-error.ts";

export type KafkaPackage = typeof import("@platformatic/kafka");

/** Loads the client of Kafka, which programs install themselves. */
export async function loadClient(nodeVersion: string = process.versions.node): Promise<KafkaPackage> {
  const [major = 0, minor = 0] = nodeVersion.split(".").map(Number);
  const isSupported = major > 24 || (major === 24 && minor >= 6) || (major === 22 && minor >= 22);
  if (!isSupported) {
    throw new DatasetError(
      "invalid-argument",
      `the Kafka client requires Node.js 22.22, 24.6 or newer, got ${nodeVersion}; update Node.js`,
    );
  }
  try {
    return await import("@platformatic/kafka");
  } catch (cause) {
    throw new DatasetError(
      "invalid-argument",
      "the Kafka client is not installed; run npm install @platformatic/kafka",
      {
        cause,
      },
    );
  }
}
