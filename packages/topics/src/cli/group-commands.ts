import { parseArgs } from "node:util";
import { isConfirmed, printRows } from "@tutti/consensus/internal";
import type { PortableTopics, ResetOptions } from "../client/topics.ts";
import { connectTopics } from "../remote/connect-topics.ts";
import { invalidOptions, TopicsError } from "../topics-error.ts";
import { clientFlags, connectionOf, printLine } from "./client-flags.ts";
import { numberOf } from "./serve-options.ts";

const ownFlags = {
  json: { type: "boolean" },
  confirm: { type: "boolean" },
  topic: { type: "string" },
  partition: { type: "string" },
  to: { type: "string" },
} as const;

interface GroupCall {
  readonly topics: PortableTopics;
  readonly group: string;
  readonly flags: { readonly json: boolean; readonly confirm: boolean } & {
    readonly [Flag in "topic" | "partition" | "to"]?: string | undefined;
  };
  readonly print: (line: string) => void;
}

async function list(call: GroupCall): Promise<boolean> {
  const rows = (await call.topics.fetchGroups()).map(({ name, state, memberCount, offsets }) => ({
    group: name,
    state,
    members: memberCount,
    topics: [...new Set(offsets.map(({ topic }) => topic))].join(","),
  }));
  if (rows.length === 0 && !call.flags.json) call.print("There are no consumer groups.");
  else printRows(call, rows);
  return true;
}

async function describe(call: GroupCall): Promise<boolean> {
  const { topics, group } = call;
  const [found] = await topics.fetchGroups([group]);
  if (found === undefined) throw new TopicsError("unknown-group", `consumer group ${group} does not exist`);
  const rows = [];
  for (const topic of new Set(found.offsets.map((one) => one.topic))) {
    for (const { partition, committed, end, lag } of await (
      await topics.openTopic(topic, { mustExist: true })
    ).fetchLag(group))
      rows.push({
        topic,
        partition,
        committed: committed === undefined ? undefined : Number(committed),
        end: Number(end),
        lag,
      });
  }
  if (rows.length === 0 && !call.flags.json) call.print(`Consumer group ${group} has no offsets.`);
  else printRows(call, rows);
  return true;
}

function parseTarget(to: string = ""): ResetOptions["to"] {
  if (to === "start" || to === "earliest") return "start";
  if (to === "end" || to === "latest") return "end";
  if (/^\d+$/.test(to)) return BigInt(to);
  if (/^\d{4}-\d\d-\d\dT.*(Z|[+-]\d\d:\d\d)$/.test(to) && !Number.isNaN(Date.parse(to))) return new Date(to);
  throw invalidOptions(
    `--to must be start, end, an offset, or a time with its zone such as 2026-01-31T12:00:00Z, got ${to || "none"}`,
  );
}

async function reset(call: GroupCall): Promise<boolean> {
  const { topics, group, flags } = call;
  if (flags.topic === undefined) throw invalidOptions("groups reset requires --topic");
  const options = {
    to: parseTarget(flags.to),
    ...(flags.partition !== undefined && { partition: numberOf("partition", flags.partition) }),
  };
  const topic = await topics.openTopic(flags.topic, { mustExist: true });
  if ((await topics.fetchGroups([group])).length === 0)
    call.print(`Consumer group ${group} does not exist yet. A reset creates it.`);
  const before = await topic.fetchLag(group);
  const after = await topic.resetOffsets(group, { ...options, isDryRun: !flags.confirm });
  printRows(
    call,
    after.map(({ partition, offset }) => ({
      topic: topic.name,
      partition,
      from: before[partition]?.committed?.toString(),
      to: String(offset),
    })),
  );
  return isConfirmed(call);
}

async function remove(call: GroupCall): Promise<boolean> {
  await describe(call);
  if (!isConfirmed(call)) return false;
  await call.topics.deleteGroup(call.group);
  call.print(`Deleted consumer group ${call.group}.`);
  return true;
}

const commands = new Map([
  ["list", { run: list, flags: ["json"] }],
  ["describe", { run: describe, flags: ["json"] }],
  ["reset", { run: reset, flags: ["topic", "partition", "to", "confirm"] }],
  ["delete", { run: remove, flags: ["confirm"] }],
]);

/** Runs `tutti-topics groups`. Returns false if a change was not confirmed. */
export async function runGroups(args: readonly string[], print: GroupCall["print"] = printLine): Promise<boolean> {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: { ...clientFlags, ...ownFlags },
    allowPositionals: true,
  });
  const name = positionals.shift() ?? "list";
  const command = commands.get(name);
  if (command === undefined)
    throw invalidOptions(`the command after groups must be one of ${[...commands.keys()].join(", ")}, got ${name}`);
  const group = name === "list" ? "" : positionals.shift();
  if (group === undefined) throw invalidOptions(`groups ${name} requires the name of a group`);
  const surplus = [
    ...positionals,
    ...Object.keys(ownFlags)
      .filter((flag) => flag in values && !command.flags.includes(flag))
      .map((flag) => `--${flag}`),
  ];
  if (surplus.length > 0) throw invalidOptions(`groups ${name} does not take ${surplus.join(" ")}`);
  const topics = await connectTopics(...connectionOf(values));
  try {
    return await command.run({ topics, group, flags: { json: false, confirm: false, ...values }, print });
  } finally {
    await topics.close();
  }
}
