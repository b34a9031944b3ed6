import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { DatabaseSync, type SQLInputValue } from "node:sqlite";
import type { AsyncMachine } from "@tutti/consensus";

export interface Statement {
  readonly sql: string;
  readonly values?: readonly SQLInputValue[];
}

/** SQLite's codes for a wrong statement, a broken constraint and a wrong type. All replicas get them alike. */
const requestErrors: ReadonlySet<number> = new Set([1, 19, 20]);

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
    const { sql, values = [] } = JSON.parse(Buffer.from(txn).toString()) as Statement;
    this.#database.exec("begin");
    let answer: object;
    try {
      answer = { changes: this.#database.prepare(sql).run(...values).changes };
    } catch (thrown) {
      const { errcode = 0, message } = thrown as Error & { readonly errcode?: number };
      // Other errors, such as a full disk, stop this replica.
      if (!requestErrors.has(errcode & 0xff)) throw thrown;
      answer = { error: message };
    }
    this.#storePosition(position);
    this.#database.exec("commit");
    return Buffer.from(JSON.stringify(answer));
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
    this.#database.prepare("update applied set position = ?").run(String(position));
  }
}

function open(path: string): DatabaseSync {
  const database = new DatabaseSync(path);
  database.exec("create table if not exists applied as select cast('0' as text) as position");
  return database;
}
