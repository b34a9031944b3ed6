import { DatasetError } from "@tutti/dataset";
import { withSocket, type Address } from "../shared/open-socket.ts";
import { withRetries } from "../shared/with-retries.ts";
import { encodeCall, readResponse, type ThriftArgument, type ThriftResponse, type ThriftStruct } from "./thrift.ts";

export interface Metastore {
  /** Names the servers in errors. */
  readonly name: string;
  /** Servers of the same metastore, which are tried in turn. */
  readonly addresses: readonly Address[];
  readonly reconnectMs: number;
}

export interface MetastoreCall {
  readonly method: string;
  readonly args: readonly ThriftArgument[];
  readonly signal: AbortSignal | undefined;
}

/** Makes a call that changes nothing. Field 0 of the result is its value, and others are exceptions. */
export async function callMetastore(
  { name, addresses, reconnectMs }: Metastore,
  call: MetastoreCall,
): Promise<ThriftStruct> {
  const server = `the Hive metastore at ${name}`;
  let attemptCount = 0;
  const attempt = (): Promise<ThriftResponse> =>
    exchange(addresses[attemptCount++ % addresses.length] as Address, call);
  const response = await withRetries(attempt, { server, reconnectMs, signal: call.signal });
  if (response.kind === "result") return response.fields;
  throw new DatasetError(
    "unreadable",
    response.kind === "foreign"
      ? `${name} does not respond in plain Thrift; Kerberos, SASL, TLS and HTTP are not supported, so use connectSpark for such a metastore`
      : `${server} has rejected ${call.method}: ${String(response.fields.get(1))}; HiveServer2 is not a metastore`,
  );
}

async function exchange(address: Address, { method, args, signal }: MetastoreCall): Promise<ThriftResponse> {
  return await withSocket(address, { signal }, async (socket) => {
    socket.write(encodeCall(method, args));
    const response = await readResponse(socket.take);
    if (response.kind !== "result") socket.close();
    return response;
  });
}
