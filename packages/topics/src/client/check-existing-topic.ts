import { warnOnce } from "@tutti/stdx";
import type { TopicSettingName } from "../core/setting-rows.ts";
import { changeSettings, listSettings, logSettingsOf, type LogSettings } from "../core/topic-settings.ts";
import { invalidOptions } from "../topics-error.ts";
import type { TopicDescription, TopicOptions } from "./topics.ts";

type KeepsLess = (present: LogSettings, wanted: LogSettings) => boolean;

/** A limit of -1 is none. */
const isBelow = (present: number, wanted: number): boolean => present >= 0 && (wanted < 0 || present < wanted);

/** The settings that decide which records a topic keeps. A limit counts only under the policy that applies it. */
const keepsLess: Readonly<Partial<Record<string, KeepsLess>>> = {
  "cleanup.policy": (present, wanted) =>
    (present.isCompacted && !wanted.isCompacted) ||
    (present.isDeleted && !wanted.isDeleted && (present.retentionMs >= 0 || present.retentionBytes >= 0)),
  "retention.ms": (present, wanted) => present.isDeleted && isBelow(present.retentionMs, wanted.retentionMs),
  "retention.bytes": (present, wanted) => present.isDeleted && isBelow(present.retentionBytes, wanted.retentionBytes),
  "delete.retention.ms": (present, wanted) =>
    present.isCompacted && present.deleteRetentionMs < wanted.deleteRetentionMs,
  "min.compaction.lag.ms": (present, wanted) => present.isCompacted && present.compactionLagMs < wanted.compactionLagMs,
} satisfies Partial<Record<TopicSettingName, KeepsLess>>;

/**
 * Throws if an existing topic keeps fewer records than `openTopic` asks for, and warns of other differences. It applies
 * none of them, because that would undo an operator's `alterTopic`.
 */
export function checkExistingTopic(
  topic: TopicDescription,
  { partitions, settings }: Pick<TopicOptions<unknown, unknown>, "partitions" | "settings">,
): void {
  // Servers of others may have settings that this package does not know.
  const given = listSettings(topic.settings).filter(({ name }) => (settings?.[name] ?? null) !== null);
  const asked = changeSettings(topic.settings, Object.fromEntries(given.map(({ name }) => [name, settings?.[name]])));
  const differing = given.filter(({ name, value }) => !isSame(asked[name] ?? value, value));
  const present = logSettingsOf(topic.settings);
  const wanted = logSettingsOf(asked);
  const losing = differing.filter(({ name }) => keepsLess[name]?.(present, wanted) === true);
  const start = `topics.openTopic: topic ${topic.name} exists and has`;
  const remedy = "use alterTopic to change it, or leave out the option";
  if (losing.length > 0) {
    const list = losing.map(({ name, value }) => `${name}=${value} instead of ${asked[name] || '""'}`).join(", ");
    throw invalidOptions(`${start} ${list}, so it keeps fewer records; ${remedy}`);
  }
  const others = differing.map(({ name, value }) => `${name}=${value}`);
  if (partitions !== undefined && partitions !== topic.partitionCount)
    others.push(`partitions=${topic.partitionCount}`);
  if (others.length > 0) warnOnce("TUTTI_OPERATION", `${start} ${others.join(", ")}; ${remedy}`);
}

/** Ignores the order of a list, and the spelling of a number. */
function isSame(left: string, right: string): boolean {
  const sorted = (list: string): string => list.replaceAll(" ", "").split(",").toSorted().join();
  return sorted(left) === sorted(right) || Number(left) === Number(right);
}
