import { alignColumns } from "@tutti/stdx";
import type { NodeId } from "../core/entry.ts";
import type { MemberAddress } from "../node/tcp-options.ts";
import type { EnsembleClient, EnsembleTarget } from "./ensemble-client.ts";
import type { AddressFormat } from "./server-roster.ts";

/**
 * The parts in which the command lines of the servers differ.
 * @internal
 */
export interface EnsembleProgram {
  readonly name: string;
  /** Help for the flags that name the ensemble. */
  readonly flagsHelp: string;
  readonly flags: Readonly<Record<string, { readonly type: "string" | "boolean"; readonly multiple?: boolean }>>;
  /** The argument of `members add`, such as `N=HOST:PORT`. */
  readonly serverSyntax: string;
  readonly idMax: number;
  readonly form: AddressFormat<MemberAddress & { readonly isObserver?: boolean }>;
  /** Throws a TypeError if the flags are wrong. */
  locate(values: Readonly<Record<string, unknown>>): Promise<EnsembleTarget>;
  /** Returns the folder with the log in a data directory. */
  logDirectoryOf(directory: string): Promise<string>;
  /** Verifies the data outside the log and the snapshots. Returns the damage; undefined if there is none. */
  findDamage?(directory: string): Promise<string | undefined>;
  /** Describes a directory that has no log, such as a backup. Throws if it is not valid. */
  inspectOther(directory: string): Promise<Readonly<Record<string, string | number>>>;
}

/** One run of a command. A command returns true for success. It throws a TypeError if its arguments are wrong. */
export interface CommandContext {
  readonly program: EnsembleProgram;
  readonly argument: string | undefined;
  readonly flags: {
    readonly json: boolean;
    readonly confirm: boolean;
    readonly observer: boolean;
    readonly acceptsDamage: boolean;
  };
  readonly connect: () => Promise<EnsembleClient>;
  readonly print: (line: string) => void;
}

export function parseId({ idMax }: EnsembleProgram, text: string | undefined): NodeId {
  if (/^\d+$/.test(text ?? "") && Number(text) >= 1 && Number(text) <= idMax) return Number(text);
  throw new TypeError(`the number of a server must be an integer from 1 to ${idMax}, got ${text ?? "none"}`);
}

/**
 * Prints rows as aligned columns, or as JSON.
 * @internal
 */
export function printRows(
  { flags, print }: { readonly flags: { readonly json: boolean }; readonly print: (line: string) => void },
  rows: readonly Readonly<Record<string, string | number | undefined>>[],
): void {
  if (flags.json) return print(JSON.stringify(rows, (_key, value: unknown) => value ?? null));
  const names = Object.keys(rows[0] ?? {});
  const lines = [names, ...rows.map((row) => names.map((name) => String(row[name] ?? "-")))];
  for (const line of alignColumns(lines)) print(line);
}

/**
 * Returns true if a destructive command may continue. Call it after printing the consequences.
 * @internal
 */
export function isConfirmed({
  flags,
  print,
}: {
  readonly flags: { readonly confirm: boolean };
  readonly print: (line: string) => void;
}): boolean {
  if (!flags.confirm) print("Nothing was changed. To continue, repeat the command with --confirm.");
  return flags.confirm;
}
