import { CoordError } from "../coord-error.ts";
import { type Codec, bytes, int, long, record, text, vector } from "../protocol/codec.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import { DataTree } from "./data-tree.ts";
import { type Attachment, openedBefore, SessionTable } from "./session-table.ts";
import { storedAcl } from "./stored-acl.ts";
import type { ZnodeState } from "./znode.ts";

/** The content of a snapshot. */
export interface SnapshotState {
  readonly tree: DataTree;
  readonly sessions: SessionTable;
  readonly lastZxid: bigint;
}

interface SavedSession extends Attachment {
  readonly sessionId: bigint;
}

interface SavedHead {
  readonly magic: number;
  readonly version: number;
  readonly lastZxid: bigint;
  readonly sessions: readonly SavedSession[];
}

const chunkBytesDefault = 1 << 20;
const magic = 0x54_43_53_4e;
const formatVersion = 1;

const sessionCodec = record<SavedSession>({ sessionId: long, timeoutMs: int, password: bytes, serverId: int });
const headCodec: Codec<SavedHead> = record<SavedHead>({
  magic: int,
  version: int,
  lastZxid: long,
  sessions: vector(sessionCodec),
});

/**
 * A node record. It follows the node's path. `record` is slower, because all records share its loop.
 */
const nodeCodec: Omit<Codec<ZnodeState>, "bytesMin"> = {
  write(writer, node) {
    writer.buffer(node.data);
    storedAcl.write(writer, node.acl);
    writer.long(node.owner);
    writer.long(node.czxid);
    writer.long(node.mzxid);
    writer.long(node.pzxid);
    writer.long(node.ctimeMs);
    writer.long(node.mtimeMs);
    writer.int(node.version);
    writer.int(node.childCreates);
    writer.int(node.aversion);
  },
  read: (reader) => ({
    data: reader.bufferView(),
    acl: storedAcl.read(reader),
    owner: reader.long(),
    czxid: reader.long(),
    mzxid: reader.long(),
    pzxid: reader.long(),
    ctimeMs: reader.long(),
    mtimeMs: reader.long(),
    version: reader.int(),
    childCreates: reader.int(),
    aversion: reader.int(),
  }),
};

/** Encodes the state at this moment in chunks of whole records: the head, then the nodes, parents before children. */
export function encodeSnapshot(state: SnapshotState, chunkBytes: number = chunkBytesDefault): Iterable<Uint8Array> {
  const writer = new JuteWriter();
  const sessions = [...state.sessions.all].map(([sessionId, session]) => ({ sessionId, ...session }));
  headCodec.write(writer, { magic, version: formatVersion, lastZxid: state.lastZxid, sessions });
  return chunksOf(writer, state.tree.view(state.lastZxid), chunkBytes);
}

/** Encodes each session and each node by itself. */
export function* encodeEachRecord({ tree, sessions, lastZxid }: SnapshotState): Generator<Uint8Array> {
  const nodes = tree.view(lastZxid);
  for (const [sessionId, session] of sessions.all) {
    const writer = new JuteWriter();
    sessionCodec.write(writer, { sessionId, ...session });
    yield writer.finish();
  }
  yield* chunksOf(new JuteWriter(), nodes, 1);
}

function* chunksOf(
  head: JuteWriter,
  nodes: Iterable<readonly [path: string, node: ZnodeState]>,
  chunkBytes: number,
): Generator<Uint8Array> {
  let writer = head;
  for (const [path, node] of nodes) {
    // Encode the node at once, because it may change after the next `yield`.
    text.write(writer, path);
    nodeCodec.write(writer, node);
    if (writer.length < chunkBytes) continue;
    yield writer.finish();
    writer = new JuteWriter();
  }
  if (writer.length > 0) yield writer.finish();
}

/** Decodes a snapshot. Each chunk holds whole records. No chunks at all mean the initial state. */
export function decodeSnapshot(chunks: Iterable<Uint8Array>): SnapshotState {
  const tree = new DataTree();
  const sessions = new SessionTable();
  let lastZxid: bigint | undefined;
  for (const chunk of chunks) {
    const reader = new JuteReader(chunk);
    if (lastZxid === undefined) {
      const head = headCodec.read(reader);
      if (head.magic !== magic || head.version !== formatVersion) {
        throw new CoordError(
          "malformed-record",
          `unsupported snapshot format: unexpected header ${head.magic} ${head.version}`,
        );
      }
      lastZxid = head.lastZxid;
      for (const { sessionId, ...session } of head.sessions) sessions.open(sessionId, session, openedBefore);
    }
    while (reader.remaining > 0) {
      const path = text.read(reader);
      tree.restoreNode(path, nodeCodec.read(reader));
    }
  }
  return { tree, sessions, lastZxid: lastZxid ?? 0n };
}
