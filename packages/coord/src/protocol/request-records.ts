import { bool, buffer, int, long, record, text, vector, type ValueOf } from "./codec.ts";
import { aclCodec } from "./records.ts";

const acls = vector(aclCodec);

export const createRequestCodec = record({
  path: text,
  data: buffer,
  acl: acls,
  flags: int,
});
export type CreateRequest = ValueOf<typeof createRequestCodec>;

export const createTtlRequestCodec = record({
  path: text,
  data: buffer,
  acl: acls,
  flags: int,
  ttlMs: long,
});
export type CreateTtlRequest = ValueOf<typeof createTtlRequestCodec>;

export const pathRequestCodec = record({ path: text });

export const pathVersionRequestCodec = record({
  path: text,
  /** -1 matches any version. */
  version: int,
});
export type PathVersionRequest = ValueOf<typeof pathVersionRequestCodec>;

export const readRequestCodec = record({ path: text, watch: bool });
export type ReadRequest = ValueOf<typeof readRequestCodec>;

export const setDataRequestCodec = record({
  path: text,
  data: buffer,
  version: int,
});
export type SetDataRequest = ValueOf<typeof setDataRequestCodec>;
