import { CoordError } from "../coord-error.ts";
import { buffer, type Codec, int, long, looseText, record, text, ustring, vector, type ValueOf } from "./codec.ts";
import { multiReadRequestCodec, multiRequestCodec } from "./multi-request.ts";
import { createRequestCodec, createTtlRequestCodec, pathRequestCodec } from "./request-records.ts";
import { pathVersionRequestCodec, readRequestCodec, setDataRequestCodec } from "./request-records.ts";
import type { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { opcodes, type RequestType } from "./opcodes.ts";
import { aclCodec, requestHeaderCodec } from "./records.ts";

export type EmptyRecord = Readonly<Record<never, never>>;

const empty = record<EmptyRecord>({});
const paths = vector(text);
const watcherType = record({ path: text, watcherType: int });

const setWatches2Request = record({
  relativeZxid: long,
  data: paths,
  exist: paths,
  child: paths,
  persistent: paths,
  persistentRecursive: paths,
});
export type SetWatches2Request = ValueOf<typeof setWatches2Request>;

const setWatchesRequest = record({ relativeZxid: long, data: paths, exist: paths, child: paths });
export type SetWatchesRequest = ValueOf<typeof setWatchesRequest>;

const authRequest = record({ authType: int, scheme: looseText, auth: buffer });
export type AuthRequest = ValueOf<typeof authRequest>;

const reconfigRequest = record({ joining: ustring, leaving: ustring, newMembers: ustring, curConfigId: long });
export type ReconfigRequest = ValueOf<typeof reconfigRequest>;

const setAclRequest = record({
  path: text,
  acl: vector(aclCodec),
  /** Compared with aversion. */
  version: int,
});
export type SetAclRequest = ValueOf<typeof setAclRequest>;

const bodies = {
  create: createRequestCodec,
  create2: createRequestCodec,
  createContainer: createRequestCodec,
  createTtl: createTtlRequestCodec,
  delete: pathVersionRequestCodec,
  deleteContainer: pathRequestCodec,
  exists: readRequestCodec,
  getData: readRequestCodec,
  setData: setDataRequestCodec,
  getAcl: pathRequestCodec,
  setAcl: setAclRequest,
  getChildren: readRequestCodec,
  getChildren2: readRequestCodec,
  sync: pathRequestCodec,
  check: pathVersionRequestCodec,
  multi: multiRequestCodec,
  multiRead: multiReadRequestCodec,
  reconfig: reconfigRequest,
  checkWatches: watcherType,
  removeWatches: watcherType,
  auth: authRequest,
  setWatches: setWatchesRequest,
  setWatches2: setWatches2Request,
  addWatch: record({ path: text, mode: int }),
  sasl: record({ token: buffer }),
  getEphemerals: record({ prefixPath: looseText }),
  getAllChildrenNumber: pathRequestCodec,
  whoAmI: empty,
  ping: empty,
  closeSession: empty,
} satisfies Record<RequestType, unknown>;

/** Request bodies by request type. */
export type RequestBodies = { [K in RequestType]: ValueOf<(typeof bodies)[K]> };

/** Any request, distinguished by `type`. */
export type Request = { [K in RequestType]: { readonly type: K } & RequestBodies[K] }[RequestType];

/** Encodes a request as a frame. */
export function encodeRequest(xid: number, request: Request): Uint8Array {
  const writer = new JuteWriter();
  requestHeaderCodec.write(writer, { xid, opcode: opcodes[request.type] });
  writeRequestBody(writer, request);
  return writer.finishFrame();
}

/** Writes the body of a request without its header. */
export function writeRequestBody(writer: JuteWriter, request: Request): void {
  (bodies[request.type] as Codec<Request>).write(writer, request);
}

/**
 * Reads the body of a request after its header. Throws `malformed-record`, for which a server replies with error -5.
 * Like Java, ignores extra bytes.
 */
export function decodeRequestBody(type: RequestType, reader: JuteReader): Request {
  const body = bodies[type] as Codec<object>;
  try {
    return { type, ...body.read(reader) } as Request;
  } catch (thrown) {
    throw CoordError.from(thrown, "malformed-record");
  }
}
