import { kinds, showValue } from "@tutti/stdx";
import { checkOptions } from "../call-checks.ts";
import { withMaybeApplied } from "./maybe-applied.ts";
import { invalidOptions, TopicsError } from "../topics-error.ts";
import {
  type Backend,
  beginCall,
  type CallScope,
  noMember,
  type OffsetQuery,
  type Positions,
  type TopicIdentity,
} from "./backend.ts";
import { checkGroupName } from "./option-checks.ts";
import type { GroupDescription, RecordPosition, ResetOptions } from "./topics.ts";

export async function fetchGroups(
  { groups }: Backend,
  names: readonly string[] | undefined,
): Promise<readonly GroupDescription[]> {
  if (names !== undefined && !Array.isArray(names))
    throw invalidOptions(`topics.fetchGroups takes an array of names, got ${showValue(names)}`);
  for (const name of names ?? []) checkGroupName("topics.fetchGroups", name);
  const scope = beginCall();
  const described: GroupDescription[] = [];
  for (const name of new Set<string>(names ?? (await groups.names(scope)).toSorted())) {
    const found = await groups.describe(name, scope);
    if (found === undefined) continue;
    const offsets = (await groups.offsets(name, undefined, scope))
      .map(({ topic, partition, offset }) => ({ topic, partition, offset: BigInt(offset) }))
      .toSorted((left, right) => left.topic.localeCompare(right.topic) || left.partition - right.partition);
    described.push({ name, state: found.state, memberCount: found.memberIds.length, offsets });
  }
  return described;
}

const caller = "topic.resetOffsets";

async function findTargets(
  backend: Backend,
  topic: string,
  { to, partition }: ResetOptions,
  scope: CallScope,
): Promise<Positions> {
  if (partition !== undefined && !Number.isInteger(partition))
    throw invalidOptions(`${caller}: partition must be an integer, got ${showValue(partition)}`);
  const find = (at: OffsetQuery["at"]): Promise<Positions> =>
    backend.findOffsets(
      topic,
      { at, isolation: "committed", partitions: partition === undefined ? undefined : [partition] },
      scope,
    );
  if (to === "start" || to === "end") return find(to);
  if (to instanceof Date && Number.isFinite(to.getTime())) return find({ timestampMs: to.getTime() });
  if (typeof to !== "bigint")
    throw invalidOptions(`${caller}: to must be "start", "end", a bigint offset or a Date, got ${showValue(to)}`);
  const starts = await find("start");
  const ends = await find("end");
  for (const [index, start] of starts) {
    const end = ends.get(index) ?? start;
    if (to < start || to > end)
      throw new TopicsError(
        "offset-out-of-range",
        `offset ${to} is out of range: ${topic}-${index} has offsets ${start} to ${end}`,
      );
  }
  return new Map(Array.from(starts.keys(), (index) => [index, Number(to)]));
}

export async function resetGroupOffsets(
  backend: Backend,
  { group, topic }: Readonly<Record<"group" | "topic", string>>,
  options: ResetOptions,
): Promise<readonly RecordPosition[]> {
  checkGroupName(caller, group);
  if (typeof options !== "object" || options === null)
    throw invalidOptions(`${caller} takes options such as { to: "start" }, got ${showValue(options)}`);
  // An ignored option could reset more partitions than the caller means.
  checkOptions(caller, options, { to: true, partition: true, isDryRun: kinds.flag });
  const scope = beginCall();
  const targets = await findTargets(backend, topic, options, scope);
  if ((await backend.groups.describe(group, scope))?.memberIds.length) throw notEmpty(group);
  // An open transaction would undo the reset.
  await backend.groups.offsets(group, { topic, partitions: [...targets.keys()], isStable: true }, scope);
  if (!options.isDryRun)
    await commitGroupOffsets(backend, group, { topic, topicId: backend.topicIdOf(topic) }, targets);
  return Array.from(targets, ([partition, offset]) => ({ partition, offset: BigInt(offset) }));
}

/** Stores offsets for a group that has no members. */
export async function commitGroupOffsets(
  backend: Backend,
  group: string,
  topic: TopicIdentity,
  offsets: Positions,
): Promise<void> {
  const channel = backend.openGroup(group);
  try {
    // The rejection may be that of a retry.
    if ((await channel.commit(noMember, topic, offsets)) !== undefined) throw withMaybeApplied(notEmpty(group), true);
  } finally {
    await channel.leave("");
  }
}

function notEmpty(group: string): TopicsError {
  return new TopicsError("group-not-empty", `consumer group ${group} is not empty; close its consumers first`);
}
