import { buffer, type Codec, int, looseText, record, text, ustring, vector, type ValueOf } from "./codec.ts";
import { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { multiResponseCodec } from "./multi-response.ts";
import { type RequestType, stateSyncConnected, xids } from "./opcodes.ts";
import { aclCodec, replyHeaderCodec, statCodec, watcherEventCodec } from "./records.ts";
import type { ReplyHeader, WatcherEvent } from "./records.ts";
import type { EmptyRecord } from "./requests.ts";

/** One identity in the reply to whoAmI, without its secret part. */
export interface ClientInfo {
  /** The scheme of the identity, such as `digest` or `ip`. */
  readonly authScheme: string;
  /** The user name or the address. */
  readonly user: string | null;
}

const empty = record<EmptyRecord>({});
const path = record({ path: text });
const pathStat = record({ path: text, stat: statCodec });
const stat = record({ stat: statCodec });
const data = record({ data: buffer, stat: statCodec });
const clientInfo = record<ClientInfo>({ authScheme: looseText, user: ustring });

const bodies = {
  create: path,
  create2: pathStat,
  createContainer: pathStat,
  createTtl: pathStat,
  delete: empty,
  deleteContainer: empty,
  exists: stat,
  getData: data,
  setData: stat,
  getAcl: record({ acl: vector(aclCodec), stat: statCodec }),
  setAcl: stat,
  getChildren: record({ children: vector(text) }),
  getChildren2: record({ children: vector(text), stat: statCodec }),
  sync: path,
  check: empty,
  multi: multiResponseCodec,
  multiRead: multiResponseCodec,
  reconfig: data,
  checkWatches: empty,
  removeWatches: empty,
  auth: empty,
  setWatches: empty,
  setWatches2: empty,
  addWatch: record({ err: int }),
  sasl: record({ token: buffer }),
  getEphemerals: record({ ephemerals: vector(text) }),
  getAllChildrenNumber: record({ totalNumber: int }),
  whoAmI: record({ clientInfo: vector(clientInfo) }),
  ping: empty,
  closeSession: empty,
} satisfies Record<RequestType, unknown>;

/** Response bodies by request type. They follow a reply header with err 0. */
export type ResponseBodies = { [K in RequestType]: ValueOf<(typeof bodies)[K]> };

/** Any response, distinguished by the type of its request. */
export type Response = { [K in RequestType]: { readonly type: K } & ResponseBodies[K] }[RequestType];

/** Encodes a reply as a frame. Replies with an error have no body. */
export function encodeReply(header: ReplyHeader, response?: Response): Uint8Array {
  const writer = new JuteWriter();
  replyHeaderCodec.write(writer, header);
  if (response !== undefined) (bodies[response.type] as Codec<object>).write(writer, response);
  return writer.finishFrame();
}

/** Encodes a notification as a frame. */
export function encodeNotification(zxid: bigint, event: { readonly type: number; readonly path: string }): Uint8Array {
  const writer = new JuteWriter();
  replyHeaderCodec.write(writer, { xid: xids.notification, zxid, err: 0 });
  watcherEventCodec.write(writer, { type: event.type, state: stateSyncConnected, path: event.path });
  return writer.finishFrame();
}

/** Reads the header of a reply. Returns it with a reader for the body. */
export function decodeReplyHeader(payload: Uint8Array): { header: ReplyHeader; body: JuteReader } {
  const body = new JuteReader(payload);
  return { header: replyHeaderCodec.read(body), body };
}

/** Reads the body of a reply to a request of this type. */
export function decodeResponseBody<K extends RequestType>(type: K, body: JuteReader): ResponseBodies[K] {
  return (bodies[type] as Codec<ResponseBodies[K]>).read(body);
}

/** Reads the body of a notification. */
export function decodeWatcherEvent(body: JuteReader): WatcherEvent {
  return watcherEventCodec.read(body);
}
