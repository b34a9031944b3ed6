// One member of the suite `deploys`. Its parent names the release of Tutti and the code of the machine, and makes the calls.
import { flushCompileCache } from "node:module";
import { pathToFileURL } from "node:url";
import type * as Consensus from "../../packages/consensus/src/index.ts";

export interface Code {
  readonly release: "previous" | "current";
  readonly version: number;
  /** True if a rule has changed without a new version. */
  readonly isFaulty?: boolean;
}

export interface MemberSettings extends Code {
  /** The path of the release's `index.ts`. */
  readonly entry: string;
  readonly id: number;
  readonly protocol: "zab" | "paxos" | "slotPaxos";
  readonly directory: string;
  readonly ports: readonly number[];
}

export type MemberRequest =
  | { readonly kind: "sell" | "gift"; readonly client: number; readonly sequence: number; readonly count: number }
  | { readonly kind: "inspect" };

export interface Inspection {
  readonly digest: string;
  readonly version: number;
  readonly receipts: readonly (readonly [client: number, receipt: number])[];
}

export interface MemberResponse {
  readonly call: number;
  readonly result?: unknown;
  readonly error?: { readonly code: string; readonly message: string };
}

interface Shop {
  stock: number;
  /** For each client, a checksum of all its results. */
  receipts: Map<number, number>;
  surcharges?: number[];
}

const settings = JSON.parse(process.argv[2] ?? "") as MemberSettings;
const { id, version, ports } = settings;
const tutti = (await import(pathToFileURL(settings.entry).href)) as typeof Consensus;
// A kill would lose the cache.
flushCompileCache();

/** Returns the previous receipt, too, so that each call checks all earlier ones of its client. */
function book(state: Shop, client: number, price: number): readonly [before: number, after: number] {
  const before = state.receipts.get(client) ?? 0;
  const after = (before * 31 + price) % 1_000_000_007;
  state.receipts.set(client, after);
  return [before, after];
}

function sell(state: Shop, client: number, count: number): readonly [number, number] {
  const inForce = version === 1 ? 1 : tutti.versionInForce();
  if (count > 9 - inForce) throw new Error(`version ${version} sells at most ${9 - inForce}`);
  state.stock += state.stock < count ? 100 : -count;
  const surcharge = inForce === 1 ? 0 : (state.surcharges?.at(-1) ?? 0) + (tutti.commandTimeMs() % 7);
  return book(state, client, count * state.stock + surcharge + (settings.isFaulty === true ? 1 : 0));
}

const initial: Shop = { stock: 0, receipts: new Map() };
const gift = (state: Shop, client: number): readonly [number, number] => book(state, client, 0);
const migrateState = (state: Shop, from: number): void => void (state.surcharges ??= []).push(from + state.stock);
const machine =
  version === 1
    ? { initial, commands: { sell } }
    : { initial, commands: { sell, gift }, codeVersion: version, migrateState };

function exitWith({ message }: Error): never {
  console.error(message);
  process.exit(1);
}

const addressOf = (member: number): Consensus.MemberAddress => ({ host: "127.0.0.1", port: ports[member - 1] ?? 0 });
const replica = await tutti
  .openTypedReplica({
    id,
    members: [1, 2, 3],
    machine: machine as Consensus.MachineDefinition<Shop, { sell: typeof sell; gift: typeof gift }>,
    protocol: tutti[settings.protocol](),
    storage: tutti.createFileDisk(settings.directory),
    transport: await tutti.createTcpTransport({ id, listen: addressOf(id), addressOf }),
    snapshotEntries: 3000,
    stopsOnDifference: true,
  })
  .catch(exitWith);
void replica.stopped.then((error) => error && exitWith(error));

async function serve(request: MemberRequest): Promise<unknown> {
  const limit = { timeoutMs: 3000 };
  if (request.kind === "inspect") {
    const receipts = await replica.read((state) => [...state.receipts], limit);
    const { digest } = await replica.digest(limit);
    return { receipts, digest, version: replica.status().version ?? 1 } satisfies Inspection;
  }
  const { kind, client, sequence, count } = request;
  const commands = replica.withOptions({ ...limit, request: { client: BigInt(client), sequence } });
  return kind === "sell" ? commands.sell(client, count) : commands.gift(client);
}

process.on("message", ({ call, request }: { call: number; request: MemberRequest }) => {
  const respond = (response: MemberResponse): void => void process.send?.(response, () => undefined);
  serve(request).then(
    (result) => respond({ call, result }),
    ({ code = "unknown", message }: NodeJS.ErrnoException) => respond({ call, error: { code, message } }),
  );
});
process.once("disconnect", () => void replica.close().then(() => process.exit()));
process.send?.({ call: 0 });
