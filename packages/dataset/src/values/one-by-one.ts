/**
 * Returns the rows of batches one by one. An async generator would be slower. Overlapping calls of `next` are answered
 * in order. `left` aborts when the caller ends the iteration, which a waiting generator would not notice.
 */
export function oneByOne<R>(open: (left: AbortSignal) => AsyncGenerator<readonly R[]>): AsyncIterableIterator<R> {
  const leaving = new AbortController();
  const batches = open(leaving.signal);
  let rows: readonly R[] = [];
  let next = 0;
  let pending: Promise<unknown> | undefined;
  const advance = async (): Promise<IteratorResult<R>> => {
    while (next >= rows.length) {
      const batch = await batches.next();
      if (batch.done === true) return { done: true, value: undefined };
      rows = batch.value;
      next = 0;
    }
    return take();
  };
  const take = (): IteratorResult<R> => ({ done: false, value: rows[next++] as R });
  return {
    next() {
      if (pending === undefined && next < rows.length) return Promise.resolve(take());
      const answer = pending?.then(advance) ?? advance();
      const mine = answer
        .catch(() => undefined)
        .then(() => {
          if (pending === mine) pending = undefined;
        });
      pending = mine;
      return answer;
    },
    async return() {
      leaving.abort();
      await batches.return(undefined);
      rows = [];
      return { done: true, value: undefined };
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
