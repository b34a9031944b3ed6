import { warnOnce } from "@tutti/stdx";

const patienceMs = 5_000;

/** Warns if a call to the brokers takes long, because the client retries it silently for a minute or more. */
export async function watched<T>(subject: string, call: () => Promise<T>): Promise<T> {
  const timer = setTimeout(() => {
    warnOnce(
      "TUTTI_OPERATION",
      `still waiting for ${subject} after ${patienceMs / 1000} s; check that the brokers are reachable, and that a majority of them is running`,
    );
  }, patienceMs).unref();
  try {
    return await call();
  } finally {
    clearTimeout(timer);
  }
}

/** Like `watched`, for each step of an iteration. */
export function watchedSteps<T>(subject: string, steps: AsyncGenerator<T, void, void>): AsyncIterable<T> {
  return {
    [Symbol.asyncIterator]: () => ({ next: () => watched(subject, () => steps.next()), return: () => steps.return() }),
  };
}
