/** Views of the statements below. */
export const views: readonly string[] = [
  `create or replace temporary view sales as select * from values
     (1, 'north', 10.50, date'2024-01-31', array('a', 'b')), (2, 'north', null, date'2024-02-29', array()),
     (3, 'south', 7.25, date'2024-03-01', array('b')), (4, null, 1.00, null, null) as t(id, shop, amount, day, tags)`,
  "create or replace temporary view shops as select * from values ('north', 1), ('south', 2), ('west', null) as t(shop, rank)",
];

/** One statement for each part of the language. `expected.json` has the results of real Spark. */
export const statements: Readonly<Record<string, string>> = {
  "joins with USING": "select * from sales full join shops using (shop)",
  "semi and anti joins":
    "select id from sales s semi join shops h on s.shop = h.shop anti join shops g on g.rank = s.id",
  "WITH and set operations":
    "with a as (select shop from sales) select * from a intersect select shop from shops union all select 'x'",
  "a correlated NOT IN sees only its own NULLs":
    "select id, id not in (select rank from shops h where h.shop = s.shop) a, amount not in (select rank from shops where rank > s.id) b from sales s",
  "scalar subqueries": "select shop, (select max(amount) from sales s where s.shop = h.shop) as most from shops h",
  "grouping sets": "select shop, day, grouping__id, count(*) from sales group by shop, day grouping sets ((shop), ())",
  windows:
    "select id, rank() over w, last(amount, true) over w as known from sales window w as (order by shop desc, id)",
  pivot:
    "select * from (select id % 2 as odd, shop, amount from sales) pivot (count(amount) for shop in ('north', 'south' as s))",
  unpivot: "select * from (select id, id * 2 as a, id * 3 as b from sales) unpivot (v for k in (a, b))",
  "LATERAL VIEW": "select id, p, tag from sales lateral view outer posexplode(tags) t as p, tag",
  "generators of maps": "select * from posexplode(map('a', 1, 'b', 2))",
  "lateral joins":
    "select h.shop, l.id from shops h left join lateral (select id from sales s where s.shop = h.shop) l",
  variants: `select variant_get(v, '$.a[0]', 'int') as a, try_variant_get(v, '$.s', 'int') as b, to_json(v) as c, is_variant_null(v) as d
    from (select parse_json(to_json(named_struct('s', shop, 'a', array(id)))) as v from sales)`,
  "options of JSON": `select from_json(to_json(struct(day), map('dateFormat', 'dd.MM.yyyy')), 'day date', map('dateFormat', 'dd.MM.yyyy')) as a from sales`,
  "comparators, bytes and zones": `select array_sort(array(id, 2), (a, b) -> b - a) as a, hex(lpad(binary(shop), 7)) as b,
    string(convert_timezone('UTC', 'CET', day)) as c, string(timestamp(day) - timestamp'2024-01-01 01:02:03.5') as d from sales`,
  "windows that skip NULL": `select id, lag(amount) ignore nulls over (order by id) as a, nth_value(amount, 2, true) over (order by id) as b,
    percentile_disc(0.5) within group (order by id desc) over () as c from sales`,
  lambdas: "select transform(tags, (X, i) -> concat(x, i)) as t from sales",
  intervals: "select day + interval '1-1' year to month as a, day - interval 12 hours as b from sales",
  "implicit casts": "select '12' > 9, year('2024-05-17'), lpad(7, 3, 0), 2.5 = '2.54', 3 * 0.1BD, ltrim('0', '0420')",
  "stack and json_tuple": `select * from stack(2, '{"a":1}', '{"b":[2]}') s(j) lateral view json_tuple(j, 'a', 'b') t as a, b`,
  "json_tuple with repeated keys": `select json_tuple(j, 'a', 'b') from values
    ('{"a":1,"b":"x","a":2}'), ('{"a":1,"a":null}'), ('{"b":{"x":1,"x":2}}'), ('{}'), ('[1]'), ('{"a":1'), (null) t(j)`,
  "json_tuple with a constant NULL and a subquery": `select * from range(1)
    lateral view json_tuple(string(null), 'a') t as a lateral view json_tuple('{"a":1}', (select 'a')) u as b`,
  "a key that a rollup repeats": "select shop, count(*) n, grouping_id() g from sales group by rollup(shop, 1, shop)",
  "a copy of a key from a subquery":
    "select shop, copy, count(*) n from (select shop, shop as copy from sales) group by cube(shop, copy)",
  hashes: `select hash(id), hash(shop, amount, day, tags), xxhash64(id), xxhash64(shop, amount, day, tags, repeat('é', 39)),
    hash(bigint(id), id > 1, double(amount), float(amount), timestamp(day), binary(shop), -amount * 1234567890123456789.5) as a,
    xxhash64(struct(id, shop), -0.0D, double('nan'), amount * 1234567890123456789.5, null) as b from sales`,
  to_char: `select ${[
    "9999",
    "0000",
    "9,999.99",
    "$99.00",
    "S999.99",
    "999.99S",
    "MI9990.999",
    "9999.99MI",
    "9G999D99PR",
    "99.",
    "0,000.00",
  ]
    .map((format, index) => `to_char(n, '${format}') as c${index}`)
    .join(", ")} from values (0.00), (0.5), (-7.25), (12), (-1234.5), (99999) t(n)`,
  "to_char of other types":
    "select to_char(12.5D, '99.99') a, to_char(7, '000') b, to_char(date'2024-05-17', 'MMM d') c, to_char(x'4869', 'hex') d",
  to_number: `select s, ${["9999", "000", "9,999.99", "$99.99", "S999", "999MI", "999PR", "9.9"]
    .map((format, index) => `try_to_number(s, '${format}') as c${index}`)
    .join(
      ", ",
    )} from values ('454'), ('45'), ('1,234.5'), ('$78.12'), ('-12'), ('12-'), ('<12>'), ('.5'), (' 4 '), ('x') t(s)`,
  parse_url: `select u, ${["HOST", "PATH", "QUERY", "REF", "PROTOCOL", "FILE", "AUTHORITY", "USERINFO"]
    .map((part) => `try_parse_url(u, '${part}') as ${part}`)
    .join(", ")}, try_parse_url(u, 'QUERY', 'b') as b from values
    ('https://me:pw@example.org:8080/a%20b?a=1&b=%2F#top'), ('http://a_b.example/'), ('/only/path?b='), ('mailto:me@example.org'),
    ('http://[::1]/x'), ('no url'), ('file:///tmp'), ('http://'), (''), (null) t(u)`,
  from_csv: `select l, from_csv(l, 'a INT, b STRING, c DOUBLE') as r from values
    ('1,x,2.5'), ('1,"x,\\\\"y",'), (',,'), ('x'), ('1, x , 2,4'), ('1,"",3'), (' 1,a"b,'), (null) t(l)`,
  schema_of_json: `select schema_of_json('{"b":[1,2.5],"a":{"x y":null},"c":[{"p":1},{"q":true}],"d":12345678901234567890,"e":[]}') as s`,
  "a constant as the key of a rollup": "select 'all' as area, shop, count(*) n from sales group by rollup(area, shop)",
  "the empty grouping set of no rows": "select count(*) n from sales where id > 9 group by grouping sets (())",
  "a pivot with an aggregate that is no number":
    "select * from (select 1 g, shop, id, day from sales where id > 2) pivot (count(id) n, collect_list(id) l, first(day) d for shop in ('south', 'west'))",
  "DISTRIBUTE BY and SORT BY with other columns": "select id from sales distribute by shop sort by amount",
  "a range of days": "select id, count(*) over (order by day range between 1 preceding and current row) n from sales",
  "the ends of comments": "select 1 a -- return\r, 2 b -- continued\\\n, 3 c\n",
  "a sequence of months":
    "select sequence(day, date'2024-04-30', interval 1 month) up, sequence(date'2024-03-31', day, interval -1 month) down from sales",
  "the fields of arrays_zip": "select arrays_zip(tags, array(id)) z from sales",
  "format_number with a pattern": `select ${["#,##0.00", "#.##", "000", "", "0.0%", "$#,###.0;($#)", ".00", "'#'0"]
    .map(
      (pattern, index) => `format_number(n, "${pattern}") d${index}, format_number(double(n), "${pattern}") f${index}`,
    )
    .join(", ")} from values (0.0), (0.125), (2.675), (-0.001), (1234567.895), (0.0000001), (null) t(n)`,
  to_csv: `select to_csv(struct(s, s, 1.50, 0.00000015, date'2024-01-02', timestamp'2024-01-02 03:04:05')) a, to_csv(struct(s)) b,
    to_csv(struct(s, 1), map('sep', ';', 'nullValue', 'NA')) c from values ('a,b'), ('a"b\\\\'), (' a '), ('#a'), ('a;b'), (''), (null) t(s)`,
};
