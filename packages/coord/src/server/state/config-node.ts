import type { Replica } from "@tutti/consensus";
import type { AddressFormat, ServerRoster } from "@tutti/consensus/internal";
import type { CoordMachine } from "../../core/coord-machine.ts";
import {
  formatAddresses,
  formatConfig,
  parseServerSpec,
  readConfigNode,
  type ServerSpec,
} from "../../core/tree/ensemble-config.ts";
import { anyServer } from "../../core/sessions/session-table.ts";
import { specialPaths } from "../../core/tree/zookeeper-path.ts";
import type { Replication } from "../../ports/replication.ts";
import { processClock } from "../shared/server-clock.ts";

/** The value of a `server.N` line without the role, which the log stores itself. */
export const addressFormat: AddressFormat<ServerSpec> = {
  format: (spec) => formatAddresses(spec),
  parse: parseServerSpec,
};

interface ConfigParts {
  readonly roster: ServerRoster<ServerSpec>;
  readonly machine: CoordMachine;
  readonly replica: Replica;
  readonly replication: Replication;
}

/** A change of addresses has no event. */
const checkMs = 250;

/**
 * Lets the leader derive `/zookeeper/config` from the members and addresses in the log. Returns a function that stops
 * it.
 */
export function deriveConfigNode({ roster, machine, replica, replication }: ConfigParts): () => void {
  const check = (): void => {
    const { id: ownId, leader, applied } = replica.status();
    const { voters, observers, position } = replica.config();
    if (leader !== ownId) return;
    const shown = readConfigNode(machine.tree).servers;
    const derived = new Map<number, ServerSpec>();
    for (const id of [...voters, ...observers]) {
      const spec = roster.stored(id) ?? shown.get(id) ?? roster.listed.get(id);
      if (spec === undefined) return;
      derived.set(id, { ...spec, isObserver: observers.includes(id) });
    }
    const servers = formatConfig(derived, 0n);
    // Until its first write, each server shows its own file. An import leaves it empty.
    const isShared = shown.size > 0 && (derived.size === 1 || machine.tree.get(specialPaths.config)?.mtimeMs !== 0n);
    if (isShared && (position > applied || servers === formatConfig(shown, 0n))) return;
    replication.propose(
      { serverId: anyServer, sessionId: 0n, xid: 0, ids: [], op: { type: "publishServers", servers } },
      0,
    );
  };
  replica.events.on("leader", check).on("members", check);
  check();
  return processClock.every(checkMs, check);
}
