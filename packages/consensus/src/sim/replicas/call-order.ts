import { assert } from "@tutti/stdx";

/** Checks that the calls which one process has made at its replica are applied in the order of the calls. */
export class CallOrder {
  readonly #calls = new Map<string, { readonly caller: string; readonly turn: number }>();
  /** The last applied call of each caller. */
  readonly #applied = new Map<string, { readonly key: string; readonly turn: number }>();
  #turn = 0;

  called(key: string, caller: string): void {
    this.#calls.set(key, { caller, turn: (this.#turn += 1) });
  }

  /** A call that its client has sent again has no place in the order. */
  repeated(key: string): void {
    this.#calls.delete(key);
  }

  /** Call it when the first replica applies the request. */
  applied(key: string): void {
    const call = this.#calls.get(key);
    if (call === undefined) return;
    const { caller, turn } = call;
    const last = this.#applied.get(caller);
    assert(
      last === undefined || last.turn < turn,
      `the calls of one replica keep their order, but ${key} is applied after ${last?.key}`,
    );
    this.#applied.set(caller, { key, turn });
  }
}
