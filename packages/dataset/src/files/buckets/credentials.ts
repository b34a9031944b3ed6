import { linkSignals, withDetails } from "@tutti/stdx";
import { throwIfAborted, untilAborted } from "../../base/aborted.ts";
import { DatasetError } from "../../base/dataset-error.ts";

/** Credentials are renewed this long before their end, which leaves room for a wrong clock. */
const renewMs = 5 * 60_000;
const renewMsMin = 60_000;
/**
 * Time for which a request with valid credentials waits for new ones. If they do not come, later requests do not ask
 * for as long.
 */
const renewalMsMax = 3000;
const loginMsMax = 120_000;

/**
 * Keeps credentials until shortly before their end, and to their end if the renewal fails. Concurrent callers share one
 * search, whose signal aborts when none of them waits for it. A failure is not kept.
 */
export function renewing<Credentials extends { readonly expiration?: Date | undefined }>(
  find: (signal: AbortSignal) => Promise<Credentials>,
): (signal?: AbortSignal) => Promise<Credentials> {
  let known: Credentials | undefined;
  let search:
    | { readonly result: Promise<Credentials>; readonly stop: AbortController; waitingCount: number }
    | undefined;
  let pauseEndMs = 0;
  // Credentials with a short life, or from the cache of a metadata server, must not be renewed for each request.
  let aheadMs = renewMs;
  const leftMs = (): number => (known?.expiration?.getTime() ?? Infinity) - Date.now();
  const keep = (found: Credentials): Credentials => {
    known = found;
    aheadMs = Math.min(renewMs, Math.max(renewMsMin, leftMs() / 2));
    return found;
  };
  const join = async (signal: AbortSignal | undefined): Promise<Credentials> => {
    throwIfAborted(signal);
    const stop = new AbortController();
    const own = (search ??= { result: find(stop.signal).then(keep), stop, waitingCount: 0 });
    own.waitingCount += 1;
    try {
      return await untilAborted(() => own.result, signal);
    } finally {
      own.waitingCount -= 1;
      if (own.waitingCount === 0) {
        search = undefined;
        own.stop.abort();
      }
    }
  };
  return async (signal) => {
    if (known === undefined || leftMs() <= 0) return await join(signal);
    if (!(leftMs() < aheadMs) || performance.now() < pauseEndMs) return known;
    const linked = linkSignals([signal], { timeoutMs: renewalMsMax, unref: true });
    await join(linked.signal)
      .catch(() => (pauseEndMs = performance.now() + renewalMsMax))
      .finally(linked[Symbol.dispose]);
    return leftMs() <= 0 ? await join(signal) : known;
  };
}

/** The optional peer with which the maker of a service finds credentials. */
export interface LoginLibrary {
  readonly name: string;
  readonly service: string;
  /** The remedy if the package is missing. */
  readonly ifMissing: string;
  /** The remedy if it finds no valid credentials. */
  readonly ifFailed: string;
}

/** Imports a library, and asks it for credentials. */
export async function askLibrary<Credentials>(
  { name, service, ifMissing, ifFailed }: LoginLibrary,
  ask: (library: never) => Promise<Credentials>,
): Promise<Credentials> {
  const library: unknown = await import(name).catch((cause: unknown) => {
    const error = new DatasetError("unreadable", `no ${service} credentials found; ${ifMissing}`, { cause });
    throw withDetails(error, { kind: "denied", by: "login" });
  });
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`no response for ${loginMsMax} ms`)), loginMsMax);
  try {
    return await Promise.race([ask(library as never), late.promise]);
  } catch (thrown) {
    // The library's error is not the cause, because it can hold the request with its secrets. An error of JSON quotes
    // the key file.
    const reason = String(thrown).replace(/Unexpected token.*is not valid JSON/s, "invalid JSON");
    throw new DatasetError("unreadable", `the credentials for ${service} cannot be read: ${reason}; ${ifFailed}`);
  } finally {
    clearTimeout(timer);
  }
}
