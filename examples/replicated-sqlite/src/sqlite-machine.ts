import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { DatabaseSync, type SQLInputValue } from "node:sqlite";
import type { AsyncMachine } from "@tutti/consensus";

export interface Statement {
  readonly sql: string;
  readonly values?: readonly SQLInputValue[];
}

/** SQLite's codes for failures of permissions, locks, memory and files. They can differ between replicas. */
const replicaFailures: ReadonlySet<number> = new Set([3, 5, 7, 8, 9, 10, 11, 13, 14, 15, 22, 26]);
/** Other statements, such as `commit`, `pragma` and `attach`, act outside the transaction. */
const allowedStatement = /^\s*(insert|replace|update|delete|with|select|create(?!\s+temp)|drop|alter)\b/i;
/** SQLite's limit. */
const valuesMax = 32_766;

/** A database in a file. A transaction is one statement, and its answer is JSON. */
export class SqliteMachine implements AsyncMachine {
  readonly #path: string;
  #database: DatabaseSync;

  constructor(path: string) {
    this.#path = path;
    this.#database = open(path);
  }

  query(sql: string): readonly object[] {
    return this.#database.prepare(sql).all();
  }

  storedPosition(): bigint {
    return BigInt(String(this.#database.prepare("select position from applied").get()?.["position"]));
  }

  apply(position: bigint, txn: Uint8Array): Uint8Array {
    this.#database.exec("begin");
    try {
      const changes = this.#run(JSON.parse(Buffer.from(txn).toString()) as Statement);
      this.#storePosition(position);
      this.#database.exec("commit");
      return Buffer.from(JSON.stringify({ changes }));
    } catch (thrown) {
      const { errcode = 0, message } = thrown as Error & { readonly errcode?: number };
      // A failure of this replica stops it. A RangeError is a lack of stack or memory.
      if (replicaFailures.has(errcode & 0xff) || thrown instanceof RangeError) throw thrown;
      // Any other error comes from the request, so all replicas undo the request alike, and continue.
      if (this.#database.isTransaction) this.#database.exec("rollback");
      this.#storePosition(position);
      return Buffer.from(JSON.stringify({ error: message }));
    }
  }

  #run({ sql, values = [] }: Statement): number | bigint {
    if (!allowedStatement.test(sql)) throw new Error(`a statement must read or change tables, got ${sql}`);
    if (values.length > valuesMax) throw new Error(`a statement has at most ${valuesMax} values, got ${values.length}`);
    return this.#database.prepare(sql).run(...values).changes;
  }

  /** Transactions wait for the first chunk, so the copy shows the position of the snapshot. */
  async *view(): AsyncGenerator<Uint8Array> {
    const copy = `${this.#path}.view`;
    await rm(copy, { force: true });
    this.#database.prepare("vacuum into ?").run(copy);
    try {
      yield* createReadStream(copy, { highWaterMark: 1024 * 1024 });
    } finally {
      await rm(copy);
    }
  }

  async restoreStream(chunks: AsyncIterable<Uint8Array>, { position }: { readonly position: bigint }): Promise<void> {
    const incoming = `${this.#path}.incoming`;
    await writeFile(incoming, chunks, { flush: true });
    this.#database.close();
    await rename(incoming, this.#path);
    this.#database = open(this.#path);
    this.#storePosition(position);
  }

  /** Compares rows, because equal databases may have different files. */
  stateDigest(): string {
    const hash = createHash("sha256");
    const tables = this.#database.prepare(
      "select name from sqlite_schema where type = 'table' and name != 'applied' order by 1",
    );
    for (const { name } of tables.all()) {
      for (const row of this.#database.prepare(`select * from "${String(name)}"`).iterate())
        hash.update(JSON.stringify(row));
    }
    return hash.digest("hex");
  }

  close(): void {
    this.#database.close();
  }

  #storePosition(position: bigint): void {
    const { changes } = this.#database.prepare("update applied set position = ?").run(String(position));
    if (changes !== 1) throw new Error("the table applied must keep its one row");
  }
}

function open(path: string): DatabaseSync {
  const database = new DatabaseSync(path);
  database.exec("create table if not exists applied as select cast('0' as text) as position");
  return database;
}
