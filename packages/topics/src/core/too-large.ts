import { TopicsError } from "../topics-error.ts";

/** Returns the error for records that exceed the limit when they are decompressed. */
export function tooLarge(bytesMax: number): TopicsError {
  return new TopicsError("record-too-large", `a batch must have at most ${bytesMax} bytes when it is decompressed`);
}
