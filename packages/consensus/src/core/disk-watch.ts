/** Detects a stalled disk: writes wait, and the disk has finished no operation for `stallTicks`. */
export class DiskWatch {
  readonly #stallTicks: number;
  #idleTicks = 0;

  constructor(stallTicks: number) {
    this.#stallTicks = stallTicks;
  }

  get isStalled(): boolean {
    return this.#idleTicks >= this.#stallTicks;
  }

  /** `hasWrites`: true if writes wait for the disk. */
  tick(hasWrites: boolean): void {
    this.#idleTicks = hasWrites ? this.#idleTicks + 1 : 0;
  }

  progressed(): void {
    this.#idleTicks = 0;
  }
}
