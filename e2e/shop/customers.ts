import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createPrng, type Prng } from "@tutti/stdx";
import { eventually } from "@tutti/testkit";
import { deltalakePython } from "../../packages/connectors/test/delta/start-judge.ts";
import type { Shop } from "./shop-processes.ts";

interface Order {
  readonly id: string;
  readonly item: string;
  readonly cents: number;
}

interface Lake {
  readonly orders: readonly Order[];
  readonly dead_letters: readonly { readonly value: string }[];
  readonly report: readonly { readonly item: string; readonly orders: number; readonly revenue: string }[];
}

const items = ["tea", "Käse", "=1+1", "it's <b>"];
const pages = ["/sales", "/report", "/dead-letters", "/report.xlsx", "/orders?id=00000007"];

/** A steady load of orders and queries, with a ledger of all that the shop has acknowledged. */
export class Customers {
  /** Durations of the successful requests, in milliseconds. */
  readonly latencies: Readonly<Record<"order" | "query", number[]>> = { order: [], query: [] };
  /** The requests that have failed. */
  readonly failures: string[] = [];
  readonly #orders: Order[] = [];
  /** For each invalid order, how often it was sent and acknowledged. */
  readonly #invalid: Map<string, { readonly sentCount: number; readonly storedCount: number }> = new Map();
  readonly #shop: Shop;
  readonly #random: Prng;
  readonly #running: Promise<unknown>;
  #count: number = 0;
  #isStopping: boolean = false;

  constructor(shop: Shop, seed: number) {
    [this.#shop, this.#random] = [shop, createPrng(seed)];
    const repeat = async (pauseMs: number, work: () => Promise<unknown>): Promise<void> => {
      for (; !this.#isStopping; await sleep(pauseMs)) await work();
    };
    const buyers = Array.from({ length: 4 }, () => repeat(200, () => this.#buy()));
    this.#running = Promise.all([...buyers, repeat(500, () => this.#request("query", this.#pick(pages)))]);
  }

  /** The valid orders that were acknowledged so far. */
  get orders(): readonly Order[] {
    return [...this.#orders];
  }

  /** Ends the load, and waits until the tables and the report equal the ledger. Returns the number of orders. */
  async settle(): Promise<number> {
    this.#isStopping = true;
    await this.#running;
    const program = [
      "-W",
      "ignore::DeprecationWarning",
      path.join(import.meta.dirname, "read-lake.py"),
      this.#shop.lake,
    ];
    for (const instance of this.#shop.instances)
      await eventually(
        async () => this.#compareReport(JSON.parse(await instance.read("/report")) as Lake["report"]),
        300_000,
      );
    await eventually(() =>
      this.#compare(
        JSON.parse(execFileSync(deltalakePython(), program, { encoding: "utf8", maxBuffer: 2 ** 28 })) as Lake,
      ),
    );
    return this.#orders.length;
  }

  #compare({ orders, dead_letters: letters, report }: Lake): void {
    assert.ok(this.#orders.length > 0 && this.#invalid.size > 0, "the shop has acknowledged too little");
    const byId = Map.groupBy(orders, ({ id }) => id);
    for (const order of this.#orders) assert.deepEqual(byId.get(order.id), [order]);
    assert.equal(orders.length, this.#orders.length);
    const byValue = Map.groupBy(letters, ({ value }) => value);
    assert.equal(byValue.size, this.#invalid.size);
    for (const [body, { sentCount, storedCount }] of this.#invalid) {
      const count = byValue.get(body)?.length ?? 0;
      assert.ok(storedCount <= count && count <= sentCount, `${count} dead letters for ${sentCount} times ${body}`);
    }
    this.#compareReport(report);
  }

  #compareReport(report: Lake["report"]): void {
    const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
    for (const [item, own] of Map.groupBy(this.#orders, (order) => order.item)) {
      const days = report.filter((row) => row.item === item);
      assert.equal(sum(days.map((row) => row.orders)), own.length, `orders of ${item} in the report`);
      assert.equal(sum(days.map((row) => Math.round(100 * Number(row.revenue)))), sum(own.map(({ cents }) => cents)));
    }
  }

  /** Sends an order until it is acknowledged. Some are invalid, and some are sent again, at once or much later. */
  async #buy(): Promise<void> {
    const number = (this.#count += 1);
    const order = {
      id: String(number).padStart(8, "0"),
      item: this.#pick(items),
      cents: 1 + this.#random.nextBelow(5000),
    };
    const isValid = number % 25 !== 0;
    const body = isValid
      ? JSON.stringify(order)
      : this.#pick([`{"id":${number}`, JSON.stringify({ ...order, cents: -1 })]);
    const storedCount = number % 7 === 0 ? 2 : 1;
    let sentCount = 0;
    for (let left = storedCount; left > 0; left -= 1) sentCount += await this.#send(body);
    if (isValid) this.#orders.push(order);
    else this.#invalid.set(body, { sentCount, storedCount });
    if (number % 11 === 0) await this.#send(JSON.stringify(this.#pick(this.#orders)));
  }

  /** Returns the number of attempts. */
  async #send(body: string): Promise<number> {
    let count = 0;
    await eventually(async () => {
      count += 1;
      assert.ok(await this.#request("order", "/orders", { method: "POST", body }), "no instance takes orders");
    });
    return count;
  }

  async #request(kind: "order" | "query", page: string, init?: RequestInit): Promise<boolean> {
    const startedMs = performance.now();
    try {
      const response = await fetch(this.#pick(this.#shop.instances).url + page, {
        ...init,
        signal: AbortSignal.timeout(kind === "order" ? 5000 : 15_000),
      });
      await response.arrayBuffer();
      assert.ok(response.ok, `status ${response.status}`);
      this.latencies[kind].push(performance.now() - startedMs);
      return true;
    } catch (thrown) {
      this.failures.push(`${new Date().toISOString()} ${page}: ${String(thrown)}`);
      return false;
    }
  }

  #pick<T>(list: readonly T[]): T {
    return list[this.#random.nextBelow(list.length)] as T;
  }
}
