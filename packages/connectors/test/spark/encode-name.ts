import { base64Encode } from "@bufbuild/protobuf/wire";

/** A function that needs a package of npm. */
export function encodeName(name: string): string {
  return base64Encode(new TextEncoder().encode(name));
}
