import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "@tutti/stdx";
import { areSameMembers, formatMembers, type Members } from "../core/configuration.ts";
import type { NodeId } from "../core/entry.ts";
import { majority } from "../core/quorum.ts";
import type { Addresses } from "../history/history.ts";
import { type CommandContext, isConfirmed, parseId, printRows } from "./command-context.ts";
import { type EnsembleClient, leaderOf } from "./ensemble-client.ts";
import { isWildcard } from "./server-roster.ts";

const pollMs = 200;
const listsNote =
  "Update the server list in the configuration of each server. From now on, editing it changes no members.";

interface Change {
  readonly id: NodeId;
  readonly role: keyof Members | "none";
  readonly addresses: Addresses;
  /** The members for which the consequences were shown. undefined: the change applies to any members. */
  readonly previewed?: Members;
}

/** Ends a command at once, because another attempt cannot succeed. */
class ConflictError extends Error {}

function withRole(members: Members, { id, role }: Pick<Change, "id" | "role">): Members {
  const listOf = (name: keyof Members): readonly NodeId[] =>
    [...members[name].filter((other) => other !== id), ...(name === role ? [id] : [])].toSorted(
      (left, right) => left - right,
    );
  return { voters: listOf("voters"), observers: listOf("observers") };
}

/** Repeats a step until it returns true, and prints each new reason for the wait. */
async function repeat(
  { timeoutMs }: EnsembleClient,
  print: CommandContext["print"],
  step: () => Promise<boolean>,
): Promise<void> {
  const endMs = performance.now() + timeoutMs;
  let reason = "the change is not complete";
  do {
    try {
      if (await step()) return;
    } catch (thrown) {
      if (thrown instanceof ConflictError) throw thrown;
      const [line = ""] = messageOf(thrown).split("\n", 1);
      if (line !== reason) print(`waiting: ${line}`);
      reason = line;
    }
    await sleep(pollMs);
  } while (performance.now() < endMs);
  throw new Error(`gave up after ${timeoutMs} ms: ${reason}; repeat the command to continue, or raise --timeout-ms`);
}

/** Requests a change until a leader has applied it, because the leader may change meanwhile. */
function change(client: EnsembleClient, print: CommandContext["print"], wanted: Change): Promise<void> {
  const { addresses, previewed } = wanted;
  let known = addresses;
  return repeat(client, print, async () => {
    const leader = leaderOf(await client.survey(known));
    const { members: from, isChanging } = leader.report;
    known = leader.report.addresses;
    if (isChanging) return false;
    const members = withRole(from, wanted);
    const isDone = areSameMembers(from, members) && Object.keys(addresses).every((id) => known[id] === addresses[id]);
    if (!isDone && previewed !== undefined && !areSameMembers(from, previewed))
      throw new ConflictError(
        `the members have changed to ${formatMembers(from)} meanwhile; repeat the command without --confirm to see the new consequences`,
      );
    if (isDone) print(`the members are ${formatMembers(members)}`);
    else await client.call(leader, "changeMembers", { from, members, addresses });
    return isDone;
  });
}

export async function listMembers(context: CommandContext): Promise<boolean> {
  const { members, addresses } = leaderOf(await (await context.connect()).survey()).report;
  const ids = [...members.voters, ...members.observers].toSorted((left, right) => left - right);
  const roleOf = (id: NodeId): string => (members.voters.includes(id) ? "voter" : "observer");
  printRows(
    context,
    ids.map((id) => ({ server: id, role: roleOf(id), addresses: addresses[id] })),
  );
  return true;
}

export async function addMember({ program, argument = "", flags, connect, print }: CommandContext): Promise<boolean> {
  const [, number, text = ""] = /^(?:server\.)?(\d+)=(.+)$/.exec(argument.trim()) ?? [];
  const server = program.form.parse(Number(number), text);
  if (server === undefined)
    throw new TypeError(`the server must be ${program.serverSyntax}, got ${argument || "none"}`);
  if (isWildcard(server)) throw new TypeError(`the host must be one that other servers can reach, got ${server.host}`);
  const id = parseId(program, number);
  const client = await connect();
  const { members, historyId } = leaderOf(await client.survey()).report;
  const { report, failure } = await client.contact(id, server);
  if (report === undefined) throw new Error(`start server ${id} first, with a list of all servers: ${failure}`);
  if ((report.historyId ?? historyId) !== historyId)
    throw new Error(
      `server ${id} has the history ${report.historyId}, not ${historyId}; start it with an empty directory`,
    );
  const isObserver = flags.observer || server.isObserver === true;
  if (isObserver && withRole(members, { id, role: "none" }).voters.length === 0)
    throw new Error(`server ${id} is the only voter`);
  const addresses = { [id]: program.form.format(server) };
  if (isObserver || !members.voters.includes(id)) await change(client, print, { id, role: "observers", addresses });
  await repeat(client, print, async () => {
    const { problem } = await client.call({ id, address: server }, "report", {});
    if (problem !== undefined) throw new Error(`server ${id}: ${problem}`);
    return true;
  });
  if (!isObserver) await change(client, print, { id, role: "voters", addresses });
  print(listsNote);
  return true;
}

export async function removeMember(context: CommandContext): Promise<boolean> {
  const { program, argument, connect, print } = context;
  const id = parseId(program, argument);
  const client = await connect();
  const contacts = await client.survey();
  const { members, addresses } = leaderOf(contacts).report;
  const rest = withRole(members, { id, role: "none" });
  if (areSameMembers(rest, members))
    throw new Error(`server ${id} is not a member; there are ${formatMembers(members)}`);
  if (rest.voters.length === 0) throw new Error(`server ${id} is the only voter`);
  const running = contacts.filter(({ report }) => report?.leader !== undefined).map((contact) => contact.id);
  if (!majority(rest.voters).isQuorum(new Set(running)))
    throw new Error(
      `without server ${id}, too few of the ${formatMembers(rest)} would run; remove failed servers first`,
    );
  print(
    `Server ${id} (${addresses[id] ?? "no address"}) will stop getting data and serving clients. Its directory is kept.`,
  );
  print(
    `The ensemble will have the ${formatMembers(rest)}. ${Math.floor((rest.voters.length - 1) / 2)} of the voters may fail.`,
  );
  if (!isConfirmed(context)) return false;
  await change(client, print, { id, role: "none", addresses: {}, previewed: members });
  print(`Stop server ${id}. ${listsNote}`);
  return true;
}
