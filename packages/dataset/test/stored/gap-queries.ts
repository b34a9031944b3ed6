// The queries of `stream-gaps-v5.json`. Release 0.1.7 has run each of them over one row.
import { struct, t, type Context, type DataFrame } from "@tutti/dataset";
import { stream } from "@tutti/dataset/streaming";

export function readingsOf(tutti: Context, rowCount: number): DataFrame {
  return stream(tutti)
    .schema(struct({ level: t.int.nullable(), place: t.string.nullable() }))
    .from({
      isReplayable: true,
      latest: async (after: number = 0) => (after < rowCount ? after + 1 : undefined),
      read: async () => [{ level: 1, place: "a" }],
    });
}

const missing = (...values: number[]) => new Map<number, number | null>(values.map((value) => [value, null]));

export const gapQueries: Readonly<Record<string, (rows: DataFrame) => DataFrame>> = {
  "replace-key": (rows) => rows.na.replace(missing(99.9)).groupBy("level").count(),
  "replace-many": (rows) =>
    rows.na
      .replace(missing(-1, 9.9, 99.9, 999.9, 9999.9, 7))
      .groupBy("level")
      .count(),
  "replace-value": (rows) => rows.na.replace(missing(99.9)).groupBy("place").sum("level"),
  "fill-key": (rows) => rows.na.fill({ place: 0 }).groupBy("place").count(),
  "fill-value": (rows) => rows.na.fill({ level: "7" }).filter("place = 'a'").groupBy("place").sum("level"),
};
