import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";

/** A value in Thrift's binary protocol. An object is a struct, by the ids of its fields. */
type Thrift = string | readonly Thrift[] | { readonly [id: number]: Thrift };

const integer = (value: number, byteCount: number): Buffer =>
  Buffer.from(value.toString(16).padStart(2 * byteCount, "0"), "hex");
const typeOf = (value: Thrift | undefined): Buffer =>
  integer(typeof value === "string" ? 11 : Array.isArray(value) ? 15 : 12, 1);

function encode(value: Thrift): Buffer {
  if (typeof value === "string") return Buffer.concat([integer(Buffer.byteLength(value), 4), Buffer.from(value)]);
  const fields = Object.entries<Thrift>(value as Record<number, Thrift>);
  return Buffer.concat(
    Array.isArray(value)
      ? [typeOf(fields[0]?.[1]), integer(fields.length, 4), ...fields.map(([, item]) => encode(item))]
      : [...fields.flatMap(([id, field]) => [typeOf(field), integer(Number(id), 2), encode(field)]), integer(0, 1)],
  );
}

/** Plays a Hive metastore with one table of text, which has the column `visit` and is partitioned by `town`. Returns its URL. */
export async function serveMetastore(directory: string, towns: readonly string[]): Promise<string> {
  const storageOf = (location: string): Thrift => ({
    1: [{ 1: "visit", 2: "string" }],
    2: location,
    3: "org.apache.hadoop.mapred.TextInputFormat",
    7: { 2: "org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe" },
  });
  const results: Readonly<Record<string, Thrift>> = {
    get_table_req: { 1: { 7: storageOf(directory), 8: [{ 1: "town", 2: "string" }] } },
    get_partition_names: towns.map((town) => `town=${town}`),
    get_partitions_by_names: towns.map((town) => ({ 1: [town], 6: storageOf(`${directory}/town=${town}`) })),
  };
  const server = createServer((socket) => {
    socket.unref().on("data", (call: Buffer) => {
      const method = call.toString("utf8", 8, 8 + call.readInt32BE(4));
      const result = encode({ 0: results[method] ?? "" });
      socket.write(Buffer.concat([integer(0x8001_0002, 4), encode(method), integer(0, 4), result]));
    });
  });
  await once(server.unref().listen(0, "127.0.0.1"), "listening");
  return `thrift://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
