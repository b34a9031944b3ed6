import { type Codec, data, int16, int64, list, optionalText, record, since, text } from "./codec.ts";

export interface SaslHandshakeRequest {
  readonly mechanism: string;
}

export const saslHandshakeRequest: Codec<SaslHandshakeRequest> = record<SaslHandshakeRequest>({ mechanism: text });

export interface SaslHandshakeAnswer {
  readonly error: number;
  readonly mechanisms: readonly string[];
}

export const saslHandshakeAnswer: Codec<SaslHandshakeAnswer> = record<SaslHandshakeAnswer>({
  error: int16,
  mechanisms: list(text),
});

export interface SaslAuthenticateRequest {
  readonly token: Uint8Array;
}

export const saslAuthenticateRequest: Codec<SaslAuthenticateRequest> = record<SaslAuthenticateRequest>({ token: data });

export interface SaslAuthenticateAnswer {
  readonly error: number;
  readonly message: string | null;
  readonly token: Uint8Array;
  /** 0: the client need not log in again. */
  readonly lifetimeMs: number;
}

export const saslAuthenticateAnswer: Codec<SaslAuthenticateAnswer> = record<SaslAuthenticateAnswer>({
  error: int16,
  message: optionalText,
  token: data,
  lifetimeMs: since(1, int64, 0),
});
