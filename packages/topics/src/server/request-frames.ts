// The heads of requests and answers. `protocol/requests.ts` has their bodies.
import { ByteReader } from "../protocol/byte-reader.ts";
import { ByteWriter } from "../protocol/byte-writer.ts";
import { errorNumbers } from "../protocol/error-numbers.ts";
import { type RequestName, type RequestRow, requests } from "../protocol/requests.ts";
import { TopicsError } from "../topics-error.ts";

type AnyRow = RequestRow<unknown, unknown>;

const rowsByKey: ReadonlyMap<number, { readonly name: RequestName; readonly row: AnyRow }> = new Map(
  (Object.keys(requests) as RequestName[]).map((name) => [requests[name].key, { name, row: requests[name] }]),
);

/** The form in which each head begins. */
const oldestForm = { version: 0, isFlexible: false } as const;

export interface DecodedRequest {
  readonly name: RequestName;
  readonly row: AnyRow;
  readonly version: number;
  readonly isFlexible: boolean;
  readonly correlationId: number;
  readonly clientId: string;
  /** undefined: a newer client asks for the versions in one that the server does not know. */
  readonly body: unknown;
}

/** Throws `malformed-request` if no answer is possible. */
export function decodeRequest(frame: Uint8Array): DecodedRequest {
  const head = new ByteReader(frame, oldestForm);
  const key = head.int16();
  const version = head.int16();
  const correlationId = head.int32();
  const clientId = head.text() ?? "";
  const found = rowsByKey.get(key);
  if (found === undefined) throw new TopicsError("malformed-request", `unsupported API key ${key}`);
  const { name, row } = found;
  if (version < row.versions[0] || version > row.versions[1]) {
    if (name === "apiVersions") return { name, row, ...oldestForm, correlationId, clientId, body: undefined };
    const offered = `supported versions: ${row.versions.join(" to ")}`;
    throw new TopicsError(
      "malformed-request",
      `unsupported version ${version} of ${name} from client ${clientId} (${offered})`,
    );
  }
  const isFlexible = version >= row.flexibleFrom;
  const reader = new ByteReader(frame, { version, isFlexible, at: frame.length - head.rest });
  reader.tags();
  return { name, row, version, isFlexible, correlationId, clientId, body: row.request.read(reader) };
}

function allocateUncleared(byteCount: number): Uint8Array {
  return Buffer.allocUnsafe(byteCount);
}

/** Returns the parts of the frame that answers a request. */
export function encodeAnswer(request: DecodedRequest, answer: unknown): readonly Uint8Array[] {
  const writer = new ByteWriter(request, allocateUncleared);
  writer.int32(request.correlationId);
  // The answer that tells the versions has the old head in all versions, because clients read it before they know.
  if (request.name !== "apiVersions") writer.tags();
  request.row.answer.write(writer, answer);
  return writer.frame();
}

/** Answers a request without a body. The client asks again with a version from this answer. */
export function encodeVersionRefusal(request: DecodedRequest): readonly Uint8Array[] {
  const [first, last] = request.row.versions;
  const range = { key: request.row.key, first, last };
  return encodeAnswer(request, { error: errorNumbers.unsupportedVersion, requests: [range], throttleMs: 0 });
}
