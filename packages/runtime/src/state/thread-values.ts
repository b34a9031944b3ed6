export interface ValueSource<T> {
  readonly id: string;
  readonly create: () => T | PromiseLike<T>;
  readonly dispose: ((value: T) => unknown) | undefined;
}

interface Created {
  readonly value: Promise<unknown>;
  readonly dispose: () => Promise<unknown>;
  /** The in-process executors that may have used the value. */
  readonly users: Set<object>;
}

export const disposeMsMax = 5_000;

/** The values of `perThread` in this thread. */
export class ThreadValues {
  readonly getters: WeakSet<object> = new WeakSet();
  /** The in-process executors that are running functions. */
  readonly activeUsers: Set<object> = new Set();
  onCreate: (() => void) | undefined;
  readonly #created = new Map<string, Created>();

  get<T>(source: ValueSource<T>): Promise<T> {
    const { value, users } = this.#created.get(source.id) ?? this.#create(source);
    for (const user of this.activeUsers) users.add(user);
    return value as Promise<T>;
  }

  #create<T>({ id, create, dispose }: ValueSource<T>): Created {
    const value = Promise.resolve().then(() => create());
    const created: Created = { value, users: new Set(), dispose: () => value.then(dispose, () => undefined) };
    this.#created.set(id, created);
    // Values are ordered by the end of their creation, so that each follows the values that it was made of.
    value.then(
      () => this.#created.delete(id) && this.#created.set(id, created),
      () => this.#created.delete(id),
    );
    this.onCreate?.();
    return created;
  }

  /** Disposes all values, or those that only `user` still uses, the newest first. Resolves to warnings. */
  async dispose(user?: object): Promise<readonly string[]> {
    const unused = [...this.#created].filter(
      ([, { users }]) => user === undefined || (users.delete(user) && users.size === 0),
    );
    const warnings: string[] = [];
    const late = Promise.withResolvers<never>();
    const timer = setTimeout(() => late.reject(new Error(`it did not return within ${disposeMsMax} ms`)), disposeMsMax);
    for (const [id, { dispose }] of unused.reverse()) {
      this.#created.delete(id);
      await Promise.race([dispose(), late.promise]).catch((thrown: unknown) =>
        warnings.push(`perThread: dispose failed: ${String(thrown)}`),
      );
    }
    clearTimeout(timer);
    return warnings;
  }
}

/** On the global object, because a function in a thread may see another copy of this module than the thread itself. */
export const threadValues: ThreadValues = ((globalThis as Record<symbol, ThreadValues | undefined>)[
  Symbol.for("tutti.threadValues")
] ??= new ThreadValues());
