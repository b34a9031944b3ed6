import { errorNumbers } from "../../protocol/error-numbers.ts";
import type { Handler } from "../request-context.ts";

/** The error of Kafka for a port without SASL. */
const error = errorNumbers.illegalSaslState;

export const saslHandshake: Handler<"saslHandshake"> = ({ mechanism }, { login, version }) =>
  login?.handshake(mechanism, version) ?? { error, mechanisms: [] };

export const saslAuthenticate: Handler<"saslAuthenticate"> = ({ token }, { login, signal }) =>
  login?.authenticate(token, signal) ?? {
    error,
    message: "this server does not use SASL",
    token: new Uint8Array(0),
    lifetimeMs: 0,
  };
