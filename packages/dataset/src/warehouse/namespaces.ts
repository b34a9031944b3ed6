// Catalogs and databases. A catalog exists from its first use, because a job expects those that its cluster has.
import { DatasetError } from "../base/dataset-error.ts";
import type { NameLookup } from "../frame/sql/session/command-runner.ts";
import type { CommandOf, Name } from "../plan/parse/commands/command-tree.ts";
import {
  catalogKeyOf,
  catalogName,
  databaseKeyOf,
  databaseOfKey,
  findKey,
  implicitDatabase,
  keyText,
  namespaceOfKey,
  withComment,
} from "./catalog-objects.ts";
import { removeObject } from "./drop-objects.ts";
import { alreadyExists, type CatalogTransaction, type CommandJob, type Warehouse } from "./warehouse.ts";

function keysOfCatalog(catalog: CatalogTransaction, name: string): readonly string[] {
  return catalog.keys((_, key) => namespaceOfKey(key)[0] === name);
}

/** True if a catalog was created, or has an object. */
function isListed(catalog: CatalogTransaction, name: string): boolean {
  return name === catalogName || keysOfCatalog(catalog, name).length > 0;
}

/** Returns the catalog and the database after `USE`. */
export async function enterNamespace(
  warehouse: Warehouse,
  { kind, name }: CommandOf<"use" | "useCatalog">,
  { database: current, scope }: Pick<NameLookup, "database" | "scope">,
): Promise<Name> {
  if (kind === "useCatalog") {
    const entered = namespaceOfKey(catalogKeyOf(name));
    return entered[0] === current[0] ? current : entered;
  }
  const text = name.join(".").toLowerCase();
  return await warehouse.transact(async (catalog) => {
    const own = findKey([...name, "any"], current);
    const isDatabase =
      text !== catalogName && own !== undefined && (await catalog.get(databaseOfKey(own))) !== undefined;
    const key = !isDatabase && isListed(catalog, text) ? catalogKeyOf(name) : databaseKeyOf(name, current);
    // The option `catalog` does not tell its databases.
    if (warehouse.session.host.sql.access.catalog === undefined) await catalog.require(key, "database");
    return namespaceOfKey(key);
  }, scope);
}

/** The directory of a database is in that of its catalog. */
export async function createNamespace(
  { warehouse, database: current, query }: CommandJob,
  command: CommandOf<"createDatabase" | "createCatalog">,
): Promise<void> {
  const isCatalog = command.kind === "createCatalog";
  const key = isCatalog ? catalogKeyOf(command.name) : databaseKeyOf(command.name, current);
  const [owner, own] = namespaceOfKey(key);
  await warehouse.transact(async (catalog) => {
    const parent = await catalog.require(catalogKeyOf([owner]), "database");
    const location = await (command.location === undefined && !isCatalog
      ? warehouse.locationOf(`${own}.db`, parent.location)
      : warehouse.locationOf(command.location ?? `${owner}.catalog`, ""));
    if (isCatalog ? !isListed(catalog, owner) : (await catalog.get(key)) === undefined)
      await catalog.put(key, { kind: "database", location, properties: withComment(command) });
    else if (command.ifExists !== "keep")
      throw alreadyExists(isCatalog ? owner : key, { kind: isCatalog ? "catalog" : "database" });
  }, query.scope);
}

/** Removes the files of the managed tables, and no others in the directory of the database or the catalog. */
export async function dropNamespace(
  { warehouse, database: current, query }: CommandJob,
  { kind, name, isOptional, cascades }: CommandOf<"dropDatabase" | "dropCatalog">,
): Promise<void> {
  const isCatalog = kind === "dropCatalog";
  const key = isCatalog ? catalogKeyOf(name) : databaseKeyOf(name, current);
  const [owner] = namespaceOfKey(key);
  const label = isCatalog ? `catalog ${owner}` : `database ${keyText(key)}`;
  if (isCatalog ? owner === catalogName : implicitDatabase(key) !== undefined)
    throw new DatasetError("invalid-argument", `the ${label} cannot be dropped`);
  await warehouse.transact(async (catalog) => {
    const keys = isCatalog ? keysOfCatalog(catalog, owner) : catalog.keys((_, one) => databaseOfKey(one) === key);
    if (keys.length === 0 && isOptional) return;
    await catalog.require(key, "database");
    if (keys.length === 0) throw new DatasetError("unknown-table", `${label} not found; use IF EXISTS`);
    const members = keys.filter((one) => one !== key);
    if (members[0] !== undefined && !cascades)
      throw new DatasetError(
        "invalid-argument",
        `${label} is not empty: it has ${keyText(members[0])}; add CASCADE to drop all in it`,
      );
    // The key of a database sorts before those of its tables.
    for (const member of [...members.toSorted().toReversed(), key]) {
      const object = await catalog.get(member);
      await removeObject(warehouse, catalog, member);
      if (object?.kind === "database" && /^([\w-]+\.(db|catalog)\/?)+$/.test(object.location))
        catalog.addSteps([["prune", warehouse.resolve(object.location)]]);
    }
  }, query.scope);
}
