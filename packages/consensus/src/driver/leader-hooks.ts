import { unnamedClient } from "../core/entry.ts";
import type { LeaderHooks, Prepared } from "../core/replica-core.ts";
import { epochOf } from "../core/zxid.ts";
import type { Clock } from "../ports/clock.ts";
import type { AnswerTable } from "./calls/answer-table.ts";
import { prepareOn } from "./machine/call-machine.ts";
import { changeOfMachine, prepareChange } from "./change-members.ts";
import type { AsyncMachine } from "./machine/machine.ts";
import type { RecordWriter } from "../history/record-writer.ts";
import { type OvertakenCalls, overtakenReason } from "./calls/overtaken-calls.ts";

interface HookParts {
  readonly table: AnswerTable;
  readonly clock: Clock;
  readonly records: RecordWriter;
  /** undefined: the protocol keeps the order of calls, or the machine promises none. */
  readonly overtaken: OvertakenCalls | undefined;
}

/** Connects a leading core to the state machine. */
export function createLeaderHooks(machine: AsyncMachine, { table, clock, records, overtaken }: HookParts): LeaderHooks {
  return {
    prepare: (request, position, view, epoch = epochOf(position)): Prepared => {
      const membership = records.correct(view);
      const record = records.prepare(request.payload, membership, position);
      if (record !== undefined) return record;
      const isNamed = request.client !== unnamedClient;
      if (isNamed && table.lookup(request.client, request.sequence) !== undefined) return { kind: "known" };
      if (request.members !== undefined) return prepareChange(request.members, membership, request.payload);
      if (overtaken?.isOvertaken(request) === true) return { kind: "reject", payload: Buffer.from(overtakenReason) };
      const prepared = prepareOn(machine, request.payload, { position, membership, epoch, nowMs: clock.nowMs() });
      if ("reject" in prepared) return { kind: "reject", payload: prepared.reject };
      const { txn: payload, members } = prepared;
      if (members === undefined) return { kind: "txn", payload };
      return { kind: "txn", payload, configuration: changeOfMachine(members, membership) };
    },
    leadershipLost: () => {
      records.endTerm();
      overtaken?.endTerm();
      machine.leadershipLost?.();
    },
    reported: (from, bytes) => machine.reported?.(from, bytes),
  };
}
