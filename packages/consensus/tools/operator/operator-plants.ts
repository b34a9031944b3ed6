import type { Entry } from "../../src/core/entry.ts";
import type { RecoveredLog } from "../../src/core/log-mirror.ts";
import type { ReplicaMessage } from "../../src/core/messages.ts";
import { parseMembers } from "../../src/driver/change-members.ts";
import type { ReplicaOptions } from "../../src/driver/open-replica.ts";
import { decodeGreeting } from "../../src/history/greeting.ts";
import { encodeJson } from "../../src/wire/json-bytes.ts";

function asBlank(message: ReplicaMessage): ReplicaMessage {
  if (message.kind !== "greeting") return message;
  return { ...message, bytes: encodeJson({ ...decodeGreeting(message.bytes), history: undefined, isBlank: true }) };
}

/** Lets every peer look like an empty directory, which matches all histories. */
function withoutHistoryCheck(options: ReplicaOptions): ReplicaOptions {
  const attach: ReplicaOptions["transport"]["attach"] = (id, peers, listener) =>
    options.transport.attach(id, peers, {
      ...listener,
      message: (peer, link, message) => listener.message(peer, link, asBlank(message)),
    });
  return { ...options, transport: { attach } };
}

/** Lets the options replace the members that the directory has stored. */
function withoutStoredMembers(options: ReplicaOptions): ReplicaOptions {
  const members = parseMembers(options.members);
  const edit = <Part extends Pick<Entry, "configuration">>(part: Part): Part =>
    part.configuration === undefined ? part : { ...part, configuration: { ...part.configuration, ...members } };
  const create: ReplicaOptions["protocol"]["create"] = ({ recovered, ...context }) => {
    const { snapshot, entries, slots, base } = recovered.log;
    const log: RecoveredLog = {
      base,
      snapshot: { ...snapshot, configuration: snapshot.configuration && { ...snapshot.configuration, ...members } },
      entries: entries.map(edit),
      ...(slots && {
        slots: { ...slots, accepted: slots.accepted.map((one) => ({ ...one, entry: edit(one.entry) })) },
      }),
    };
    return options.protocol.create({ ...context, members, recovered: { ...recovered, log } });
  };
  return { ...options, protocol: { ...options.protocol, create } };
}

/** Removals of a protection, which the simulated operator must find. */
export const operatorPlants: ReadonlyMap<string, (options: ReplicaOptions) => ReplicaOptions> = new Map([
  ["no-history-check", withoutHistoryCheck],
  ["no-stored-members", withoutStoredMembers],
]);
