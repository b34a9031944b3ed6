import { strict as assert } from "node:assert";
import { col, createContext, struct, sum, t, type Context } from "../../../src/index.ts";
import { typeText } from "../../../src/plan/types/data-type.ts";
import { rowsOf, type Checks, type Engines } from "./both-engines.ts";

const [int, double] = [t.int.nullable(), t.double.nullable()];
const Place = t.struct({ lon: double, lat: double });

const stored = `select named_struct('lat', 47.0d, 'lon', 15.0d) as place, array(named_struct('qty', 2, 'cents', 300), null) as items,
  map('home', named_struct('lat', 1.0d, 'lon', 2.0d)) as places, array('a', 'b') as tags, array('a', null) as holes,
  2.0d as whole, 19.99 as price, 1700000000000L as millis, int(null) as gap`;

/** Declared types of Parquet files, JSON files and tables. */
export function typeChecks(engines: Engines): Checks {
  const { spark } = engines;
  let written: Promise<string> | undefined;
  const reading = async (fields: Parameters<typeof struct>[0], options: { mergeSchema?: boolean } = {}) => {
    const table = await (written ??= engines.parquet(stored));
    return (context: Context) => context.read.schema(struct(fields)).parquet(table, options);
  };
  return {
    async "the fields of a declared struct are matched by name, at any depth"() {
      const items = t.array(t.struct({ cents: int, qty: t.long.nullable() }).nullable());
      await engines.same(await reading({ place: Place, items, places: t.map(t.string, Place), whole: t.int }));
      const taller = { place: t.struct({ lon: t.double, height: double }) };
      await engines.bothReject(await reading(taller), /no field "height".*mergeSchema/);
      await engines.same(await reading(taller, { mergeSchema: true }));
    },
    async "nan is NaN only in part files, also beside a file beyond the sample"() {
      const part = `x\nnan\n\n${"1.5\n".repeat(30_000)}`;
      const read = (files: Record<string, string>) => {
        const folder = engines.folder(files);
        return (context: Context) =>
          context.read
            .schema(struct({ x: double }))
            .csv(folder)
            .groupBy(col("x").cast(t.string).as("x"))
            .count();
      };
      await engines.same(read({ "part-00000.csv": part }));
      await engines.same(read({ "part-00000.csv": "x,y\nnan,1\n", "other.csv": "x,y\n2.5,1\n" }));
      const beside = read({ "part-00000.csv": part, "pandas.csv": "x\nnan\n2.5\n" });
      await assert.rejects(beside(spark).collect(), /nullValue: "nan"/);
    },
    async "as() matches fields by name, and a cast by position"() {
      const read = await reading({ place: t.struct({ lat: double, lon: double }) });
      await engines.same((context) => read(context).as(struct({ place: Place })));
      const cast = read(spark).select(col("place").cast("struct<lon:double,lat:double>"));
      assert.deepEqual(await cast.collect(), [{ place: { lon: 47, lat: 15 } }]);
    },
    async "parts that exclude NULL are read from Parquet and JSON, and are checked"() {
      const tags = await reading({ tags: t.array(t.string) });
      await engines.same(tags);
      await engines.same((context) => tags(context).rdd.collect());
      const file = engines.file('{"home":{"city":"Graz"},"tags":["a"]}\n');
      const Person = struct({ home: t.struct({ city: t.string }), tags: t.array(t.string) });
      await engines.same((context) => context.read.schema(Person).json(file));
      const holes = await reading({ holes: t.array(t.string) });
      await engines.differs((context) => holes(context).collect(), "NULL in a part");
    },
    async "a declared type cuts no fraction, and takes no milliseconds for seconds"() {
      await engines.bothReject(await reading({ price: t.long }), /would cut a fraction.*19\.99/);
      await engines.bothReject(await reading({ millis: t.timestamp }), /must be seconds since 1970/);
    },
    async "NULL in a required column does not pass a union, but a sum skips it"() {
      const gaps = await reading({ gap: t.int });
      await engines.bothReject((context) => gaps(context).union(gaps(context)), /"gap" is not nullable/);
      assert.deepEqual(await gaps(spark).agg(sum("gap").as("sum")).collect(), [{ sum: null }]);
    },
    async "with Spark's conventions, undeclared files have the same columns and types in process"() {
      await using ported = createContext({ conventions: "spark" });
      const sheet = engines.file("n,big,price,day,at,isOpen\n1,3000000000,2.5,2024-03-01,2024-03-01 10:00:00,true\n");
      const lines = engines.file('{"z":1,"price":10.0,"day":"2024-03-01","place":{"lon":1.5,"lat":2},"tags":["a"]}\n');
      const parts = await engines.parquet(
        "select 1 as id, 2024 as year, 3 as month, date'2024-03-15' as day",
        "year",
        "month",
        "day",
      );
      const readers = [
        (context: Context) => context.read.csv(sheet),
        (context: Context) => context.read.csv(engines.file("1,a\n"), { header: false }),
        (context: Context) => context.read.json(lines),
        (context: Context) => context.read.parquet(parts),
      ];
      for (const read of readers) {
        const typesIn = async (context: Context) =>
          (await read(context).schema()).map(({ name, type }) => `${name} ${typeText(type)}`);
        assert.deepEqual(await typesIn(ported), await typesIn(spark));
        assert.deepEqual(await read(ported).collect(), await read(spark).collect());
      }
    },
    async "a decimal partition keeps its digits"() {
      const table = await engines.parquet("select 1 as id, 12345678901234567.25 as key, 7 as year", "key", "year");
      const Keyed = struct({ id: t.int, key: t.decimal(19, 2), year: t.long });
      await engines.same((context) => context.read.schema(Keyed).parquet(table));
    },
    async "a table keeps the padding of char(n) and the names of fields, and rejects a collation"() {
      const columns = "state char(4), mail string collate utf8_lcase, place struct<lat: double, lon: double>";
      const run = (sql: string) => spark.sql(sql, {}).collect();
      await run(`create table tutti_states (${columns}) using parquet location '${engines.newPath()}'`);
      try {
        await run("insert into tutti_states values ('NY', 'a', named_struct('lat', 47d, 'lon', 15d))");
        const states = spark.table("tutti_states", struct({ state: t.string, place: Place }));
        assert.deepEqual(await rowsOf(states.filter((c) => c.state.eq("NY")).select("place")), [
          { place: { lon: 15, lat: 47 } },
        ]);
        await engines.differs(() => spark.table("tutti_states").collect(), "has a collation");
        assert.deepEqual(await rowsOf(spark.table("tutti_states").select("state")), [{ state: "NY  " }]);
        const plain = "select cast(mail as string collate utf8_binary) as mail from tutti_states";
        assert.deepEqual(await run(plain), [{ mail: "a" }]);
      } finally {
        await run("drop table tutti_states");
      }
    },
  };
}
