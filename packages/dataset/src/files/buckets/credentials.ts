import { DatasetError } from "../../base/dataset-error.ts";

/** Credentials are renewed this long before their end. */
const renewMs = 60_000;
const loginMsMax = 120_000;

/** Keeps credentials until shortly before their end. Concurrent callers share one search, and a failure is not kept. */
export function renewing<Credentials extends { readonly expiration?: Date | undefined }>(
  find: () => Promise<Credentials>,
): () => Promise<Credentials> {
  let known: Promise<Credentials> | undefined;
  let endMs = Infinity;
  return async () => {
    if (known === undefined || endMs - renewMs < Date.now()) {
      endMs = Infinity;
      known = find();
      known.then(
        ({ expiration }) => (endMs = expiration?.getTime() ?? Infinity),
        () => (known = undefined),
      );
    }
    return await known;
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
    throw new DatasetError("unreadable", `no ${service} credentials found; ${ifMissing}`, { cause });
  });
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`no response for ${loginMsMax} ms`)), loginMsMax);
  try {
    return await Promise.race([ask(library as never), late.promise]);
  } catch (thrown) {
    // The library's error is not the cause, because it can hold the request with its secrets. An error of JSON quotes the key file.
    const reason = String(thrown).replace(/Unexpected token.*is not valid JSON/s, "invalid JSON");
    throw new DatasetError("unreadable", `the credentials for ${service} cannot be read: ${reason}; ${ifFailed}`);
  } finally {
    clearTimeout(timer);
  }
}
