import { create, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import type { RowsInMemory } from "../values/rows-in-memory.ts";
import { addArtifact, hashOf } from "./artifacts.ts";
import type { RelationInit } from "./relation.ts";
import { rowsToArrow } from "./rows-to-arrow.ts";
import type { SparkSession } from "./session.ts";
import { schemaJson } from "./spark-type.ts";
import { LocalRelationSchema } from "@tutti/spark-wire/relations";

/** Larger rows are uploaded once, and named in each plan. The server refuses requests of 128 MiB. */
const inlineBytesMax = 1024 * 1024;

/** Creates relations of rows in memory. */
export interface LocalRelations {
  readonly relationOf: (rows: RowsInMemory, signal: AbortSignal | undefined) => Promise<RelationInit>;
}

export function createLocalRelations(session: SparkSession): LocalRelations {
  const known = new WeakMap<RowsInMemory, RelationInit>();
  return {
    async relationOf(rows, signal) {
      const found = known.get(rows);
      if (found !== undefined) return found;
      const value = { data: rowsToArrow(rows), schema: schemaJson(rows.schema) };
      const relation: RelationInit =
        value.data.length <= inlineBytesMax
          ? { relType: { case: "localRelation", value } }
          : { relType: { case: "cachedLocalRelation", value: { hash: await upload(session, value, signal) } } };
      known.set(rows, relation);
      return relation;
    },
  };
}

/** Uploads a relation, unless the session has it already. Returns the hash by which plans name it. */
async function upload(
  session: SparkSession,
  relation: MessageInitShape<typeof LocalRelationSchema>,
  signal: AbortSignal | undefined,
): Promise<string> {
  const bytes = toBinary(LocalRelationSchema, create(LocalRelationSchema, relation));
  const hash = hashOf(bytes);
  const name = `cache/${hash}`;
  const options = signal === undefined ? {} : { signal };
  const { statuses } = await session.call(
    (fields) => session.client.artifactStatus({ ...fields, names: [name] }, options),
    signal,
  );
  if (statuses[name]?.exists === true) return hash;
  await addArtifact(session, name, bytes, { signal });
  return hash;
}
