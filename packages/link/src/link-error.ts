import { messageOf, withoutCode } from "@tutti/stdx";

/**
 * Reasons why a link failed or ended.
 *
 * - `wrong-protocol`, `wrong-version`, `wrong-cluster`, `wrong-secret`, `refused`: one side refused the other.
 * - `malformed`: invalid bytes, such as a wrong checksum or tag, or an impossible length.
 * - `frame-too-large`: a sent or received frame exceeds the limit.
 * - `silent`: no data arrived for too long, not even a heartbeat, or the handshake took too long.
 * - `overflow`: the peer reads too slowly, and too many bytes wait.
 * - `connect-failed`, `listen-failed`, `broken`: a system error, which is in `cause`.
 * - `closed`: one side closed the link.
 */
export type LinkErrorCode =
  | "wrong-protocol"
  | "wrong-version"
  | "wrong-cluster"
  | "wrong-secret"
  | "refused"
  | "malformed"
  | "frame-too-large"
  | "silent"
  | "overflow"
  | "connect-failed"
  | "listen-failed"
  | "broken"
  | "closed";

export class LinkError extends Error {
  override readonly name: string = "LinkError";
  readonly code: LinkErrorCode;

  constructor(code: LinkErrorCode, message: string, options: ErrorOptions = {}) {
    super(`[${code}] ${message}`, options);
    this.code = code;
  }

  /** The message without the code at its start. */
  get plainMessage(): string {
    return withoutCode(this.message);
  }

  static from(thrown: unknown, code: LinkErrorCode): LinkError {
    if (thrown instanceof LinkError) return thrown;
    return new LinkError(code, messageOf(thrown), { cause: thrown });
  }
}
