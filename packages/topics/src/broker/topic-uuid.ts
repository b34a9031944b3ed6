import type { Clock } from "@tutti/consensus";
import { crc32c } from "../core/crc32c.ts";
import { murmur2 } from "../core/murmur2.ts";

function format(high: bigint, low: bigint): string {
  const uuid = Buffer.alloc(16);
  // Without the first bit, the id does not begin with "-" in base64, which tools would take for a flag.
  uuid.writeBigUInt64BE(BigInt.asUintN(63, high), 0);
  uuid.writeBigUInt64BE(BigInt.asUintN(64, low), 8);
  return uuid.toString("base64url");
}

/** Returns a random id for a new topic. A counter would repeat ids after a backup is restored. */
export function drawUuid(clock: Pick<Clock, "drawName">): string {
  return format(clock.drawName(), clock.drawName());
}

/** Returns the id of a topic that was stored without one. It is the same at each start and on all members. */
export function deriveUuid(clusterId: string, topicNumber: number): string {
  const cluster = Buffer.from(clusterId);
  return format((BigInt(crc32c(cluster) >>> 1) << 32n) | BigInt(murmur2(cluster) >>> 0), BigInt(topicNumber));
}
