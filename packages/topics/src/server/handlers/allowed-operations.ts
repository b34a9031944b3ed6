/** Means that the client has not asked for the operations. */
export const noOperations = -2_147_483_648;

/** Kafka's numbers of operations. Without ACLs, all that apply to a resource are allowed. */
const [read, write, create, remove, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite] = [
  3, 4, 5, 6, 7, 8, 9, 10, 11, 12,
] as const;

type Resource = "topic" | "group" | "cluster";

const operations: Readonly<Record<Resource, readonly number[]>> = {
  topic: [read, write, create, remove, alter, describe, describeConfigs, alterConfigs],
  group: [read, remove, describe, describeConfigs, alterConfigs],
  cluster: [create, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite],
};

/** Returns the operations that a client may perform on a resource, as a bit set. */
export function allowedOperations(resource: Resource, isWanted: boolean): number {
  return isWanted ? operations[resource].reduce((bits, operation) => bits | (1 << operation), 0) : noOperations;
}
