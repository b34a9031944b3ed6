// The replicated state of the suite: a checksum of the messages of each partition. It rejects a replaced owner.
import { commandTimeMs, defineMachine, scheduleCommand } from "../../packages/consensus/src/index.ts";
import type { ConsensusError, MachineClient, MachineDefinition } from "../../packages/consensus/src/index.ts";

export interface Account {
  /** The fencing token of the last owner. */
  token: number;
  count: number;
  checksum: number;
  /** The count at the last timer. */
  settledCount: number;
}

export interface Ledger {
  migrationCount: number;
  readonly accounts: Record<string, Account>;
}

export function extendChecksum(checksum: number, message: number): number {
  return (checksum * 31 + message) % 1_000_000_007;
}

function openAccount({ accounts }: Ledger, partition: string, token: number): Account {
  accounts[partition] ??= { token, count: 0, checksum: 0, settledCount: 0 };
  const account = accounts[partition];
  if (token < account.token) throw Object.assign(new Error("the partition has a later owner"), { code: "fenced" });
  account.token = token;
  return account;
}

/** A reader applies these commands to its copy. */
const plainCommands = {
  claim: (state: Ledger, partition: string, token: number): number => openAccount(state, partition, token).count,
  record(state: Ledger, partition: string, token: number, { position, message }: Entry): void {
    const account = openAccount(state, partition, token);
    if (position !== account.count + 1) throw new Error(`position ${position} follows ${account.count}`);
    account.count = position;
    account.checksum = extendChecksum(account.checksum, message);
  },
  settle({ accounts }: Ledger, partition: string): void {
    accounts[partition]!.settledCount = accounts[partition]!.count;
  },
};

export interface Entry {
  readonly position: number;
  readonly message: number;
}

type Commands = typeof plainCommands;
type Queries = { all(state: Ledger): Ledger };
export type LedgerMachine = MachineDefinition<Ledger, Commands, Queries>;

export function defineLedger(codeVersion: number): LedgerMachine {
  return defineMachine<Ledger, Commands, Queries>({
    codeVersion,
    initial: { migrationCount: 0, accounts: {} },
    migrateState: (state) => void (state.migrationCount += 1),
    commands: {
      ...plainCommands,
      record(state, partition, token, entry) {
        plainCommands.record(state, partition, token, entry);
        scheduleCommand(partition, commandTimeMs() + 200, "settle", partition);
      },
    },
    queries: { all: (state) => state },
  });
}

/** A copy of the ledger that follows the changes, until the client is closed. */
export class LedgerCopy {
  state: Ledger | undefined;
  changeCount = 0;
  /** The number of times that the copy was read again after `changes-lost`. */
  lossCount = 0;

  async follow(client: MachineClient<Commands, Queries>): Promise<void> {
    for (; ; this.lossCount += 1) {
      const { result: state, position } = await client.queriesWith({ withPosition: true }).all();
      this.state = state;
      try {
        for await (const { name, args } of client.changes({ after: position })) {
          Reflect.apply(plainCommands[name], undefined, [state, ...args]);
          this.changeCount += 1;
        }
        return;
      } catch (thrown) {
        if ((thrown as ConsensusError).code !== "changes-lost") throw thrown;
      }
    }
  }
}
