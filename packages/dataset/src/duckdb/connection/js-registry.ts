import type { DuckDBConnection, DuckDBScalarFunction } from "@duckdb/node-api";
import { runNativeSync } from "@tutti/runtime/internal";
import { assert } from "@tutti/stdx";
import type { RowsInMemory } from "../../values/rows-in-memory.ts";
import type { JsFunction } from "../../frame/session/js-functions.ts";
import type { JsSignature } from "../../plan/functions/user-functions.ts";
import { builtInsOf, createBuiltIn } from "../functions/built-in-functions.ts";
import { scalarFunction } from "../functions/js-scalar.ts";
import { createLocalRowsFunction } from "../values/local-rows.ts";

/** The JavaScript functions and rows that the statements of one connection may use. */
export interface JsLoans {
  /** Statements can then call the function by the id of its signature. */
  readonly lendFunction: (lent: JsFunction) => void;
  /** Statements can then read the rows as `tutti_local(id, columns)`. An id must always name the same rows. */
  readonly lendRows: (id: string, rows: RowsInMemory) => void;
  /** Registers the functions that a statement calls, and returns it with their names in the engine. */
  readonly prepare: (sql: string) => string;
  /** Returns the names of the lent functions, by their names in the engine. */
  readonly userNames: () => ReadonlyMap<string, string>;
  /** True if the instance may call JavaScript functions of this thread. */
  readonly callsBack: () => boolean;
  /** Call it only while no statement runs. */
  readonly takeBack: () => void;
}

/** A function in the engine's catalog that forwards its calls. */
interface Forwarder {
  readonly name: string;
  /** undefined: no query uses it. */
  target: JsFunction | undefined;
}

/**
 * The JavaScript that one instance of the engine can reach. The engine never drops a function, so a query borrows a
 * forwarder with the types of its UDF. The catalog then grows only with the number of concurrent queries, and keeps no
 * closure alive.
 */
export class JsRegistry {
  /** Only for registrations, because one is lost if a stream is open on the same connection. */
  readonly #connection: DuckDBConnection;
  readonly #names: Set<string> = new Set();
  readonly #forwardersByTypes: Map<string, Forwarder[]> = new Map();
  readonly #lentRows: Set<ReadonlyMap<string, RowsInMemory>> = new Set();

  constructor(connection: DuckDBConnection) {
    this.#connection = connection;
    const local = createLocalRowsFunction((id) => [...this.#lentRows].find((rows) => rows.has(id))?.get(id));
    connection.registerTableFunction(local);
    local.destroySync();
  }

  openLoans(): JsLoans {
    const forwarders = new Map<string, Forwarder>();
    const rowsById = new Map<string, RowsInMemory>();
    return {
      lendFunction: (lent) => {
        if (!forwarders.has(lent.signature.id)) forwarders.set(lent.signature.id, this.#borrow(lent));
      },
      lendRows: (id, rows) => void this.#lentRows.add(rowsById.set(id, rows)),
      prepare: (sql) => {
        // Most statements need not load the built-in functions.
        const builtIns = sql.includes("tutti_js_") ? builtInsOf(sql) : [];
        for (const name of builtIns) if (!this.#names.has(name)) this.#register(name, () => createBuiltIn(name));

        // Ids are random, so no value of a user contains one.
        return [...forwarders].reduce((text, [id, { name }]) => text.replaceAll(`"${id}"(`, `${name}(`), sql);
      },
      userNames: () =>
        new Map(Array.from(forwarders.values(), ({ name, target }) => [name, target?.signature.name ?? name])),
      callsBack: () => this.#lentRows.size > 0 || this.#names.size > 0,
      takeBack: () => {
        for (const forwarder of forwarders.values()) forwarder.target = undefined;
        forwarders.clear();
        this.#lentRows.delete(rowsById);
        rowsById.clear();
      },
    };
  }

  close(): void {
    this.#connection.closeSync();
  }

  #borrow(target: JsFunction): Forwarder {
    const { params, result, takesBatches } = target.signature;
    const types = JSON.stringify([params, result, takesBatches]);
    const known = this.#forwardersByTypes.get(types) ?? [];
    let forwarder = known.find((one) => one.target === undefined);
    if (forwarder === undefined) {
      forwarder = this.#addForwarder(target.signature);
      this.#forwardersByTypes.set(types, [...known, forwarder]);
    }
    forwarder.target = target;
    return forwarder;
  }

  #addForwarder(signature: JsSignature): Forwarder {
    const forwarder: Forwarder = { name: `tutti_udf_${this.#names.size}`, target: undefined };
    const current = (): JsFunction => {
      assert(forwarder.target !== undefined, "the engine calls a function only while its query runs");
      return forwarder.target;
    };
    this.#register(forwarder.name, () => scalarFunction({ ...signature, id: forwarder.name }, current));
    return forwarder;
  }

  #register(name: string, create: () => DuckDBScalarFunction): void {
    runNativeSync(() => {
      const created = create();
      try {
        this.#connection.registerScalarFunction(created);
      } finally {
        created.destroySync();
      }
    });
    this.#names.add(name);
  }
}
