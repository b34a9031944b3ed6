import type { SparkDataSource } from "../../frame/tables/spark-table.ts";
import { kafkaSourceOptions } from "../../kafka/kafka-source.ts";
import { withNullableParts, type Schema } from "../../plan/data-type.ts";
import { sourceDescriptions, type SourceDescription } from "../../streaming/descriptions.ts";
import type { StreamLeaf } from "../../streaming/stream-leaves.ts";
import { alias, cast, sourceColumn, tableIdentifier } from "../expression-message.ts";
import { notNull } from "../function-calls.ts";
import { projected, type RelationInit } from "../relation.ts";
import { readerOptions } from "../scan-relation.ts";
import { schemaJson } from "../spark-type.ts";
import { dataSourceRelation } from "../tables/spark-cluster.ts";
import { cannotMove } from "./cannot-move.ts";
import { decodeRecords, kafkaReadOptions } from "./kafka-relations.ts";

/** Returns Spark's own source for a stream, with these names for its columns. */
export function streamRelation({ source, name, schema }: StreamLeaf, names: readonly string[]): RelationInit {
  const kafka = kafkaSourceOptions.get(source);
  if (kafka !== undefined)
    return decodeRecords(read({ format: "kafka", options: kafkaReadOptions(kafka) }), schema, names);
  const description = sourceDescriptions.get(source);
  if (description === undefined)
    throw cannotMove(`a stream from ${name}`, "read files, a table, deltaTable, a rate or kafkaSource");
  const input = describedRelation(description, schema);
  const columns = schema.map((field, index) => {
    const stored = sourceColumn(field.name);
    const value = description.kind === "connector" ? cast(stored, withNullableParts(field.type)) : stored;
    return alias(field.nullable ? value : notNull(value, field.name), names[index] ?? "");
  });
  return projected(input, columns);
}

function describedRelation(description: SourceDescription, schema: Schema): RelationInit {
  switch (description.kind) {
    case "table": {
      const value = { unparsedIdentifier: tableIdentifier(description.name) };
      return { relType: { case: "read", value: { isStreaming: true, readType: { case: "namedTable", value } } } };
    }
    case "connector":
      return dataSourceRelation(description.table.spark?.readStream?.() as SparkDataSource, true);
    case "rate":
      return read({ format: "rate", options: { rowsPerSecond: rateOf(description.rowsPerSecond) } });
    case "files":
      return read({
        format: description.scan.format,
        paths: [...description.scan.paths],
        schema: schemaJson(schema),
        options: { ...readerOptions(description.scan, schema), ...fileOptions(description) },
      });
  }
}

interface DataSource {
  readonly format: string;
  readonly options: Record<string, string>;
  readonly paths?: string[];
  readonly schema?: string;
}

function read(value: DataSource): RelationInit {
  return { relType: { case: "read", value: { isStreaming: true, readType: { case: "dataSource", value } } } };
}

function rateOf(rowsPerSecond: number): string {
  if (Number.isSafeInteger(rowsPerSecond)) return String(rowsPerSecond);
  throw cannotMove(`a rate of ${rowsPerSecond} rows a second`, "use an integer");
}

function fileOptions(options: Extract<SourceDescription, { kind: "files" }>): Record<string, string> {
  const { filesPerBatch = Infinity, bytesPerBatch = Infinity, missingFiles } = options;
  if (filesPerBatch !== Infinity && bytesPerBatch !== Infinity)
    throw cannotMove("a stream with both filesPerBatch and bytesPerBatch", "set only one of them");
  return {
    ignoreMissingFiles: String(missingFiles !== "fail"),
    ...(filesPerBatch !== Infinity && { maxFilesPerTrigger: String(filesPerBatch) }),
    ...(bytesPerBatch !== Infinity && { maxBytesPerTrigger: String(bytesPerBatch) }),
  };
}
