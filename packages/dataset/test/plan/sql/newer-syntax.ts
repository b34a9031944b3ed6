// Queries with their sorted rows or their errors. The tests run them here and on Spark.
export const newerViews = `
  create temp view sales as values ('a', 1, 10), ('a', 2, 30), ('b', 3, 20), ('b', 0, 5), ('c', 5, null) v(shop, id, units);
  create temp view staff as values (1, null), (2, 1), (3, 1), (4, 2) v(id, boss)`;

export function counting(end: number, limit: string = ""): string {
  return `with recursive r(n) ${limit} as (select 1 union all select n + 1 from r where n < ${end})`;
}

export const newerQueries: readonly (readonly [query: string, expected: string | RegExp])[] = [
  ["select id from sales qualify row_number() over (partition by shop order by units desc) = 1", "2;3;5"],
  ["select shop, rank() over (order by id) r from sales qualify r < 3 and units > 5 order by units", "a 2"],
  ["select distinct shop from sales qualify count(*) over (partition by shop) > 1 and id < 9", "a;b"],
  [
    "select shop, sum(units) total from sales group by shop having count(*) > 1 qualify rank() over (order by total) = 1",
    "b 25",
  ],
  ["select shop, sum(units) units from sales group by shop qualify rank() over (order by units desc) = 1", "a 40"],
  ["select shop from sales group by shop qualify rank() over (order by sum(units) desc) = 1", "a"],
  ["select -id as id from sales qualify rank() over (order by id desc) = 1", "-5"],
  ["select id from sales window w as (order by id) qualify lag(id) over w in (select boss from staff)", "2;3"],
  ["select id from sales qualify id = 1", /requires a window function/],
  [`${counting(4)} select count(*), sum(a.n) from r a join r b on a.n < b.n`, "6 10"],
  [`${counting(3, "max recursion level 3")} table r`, "1;2;3"],
  [`${counting(4, "max recursion level 3")} table r`, /at most 3 levels/],
  [`${counting(1000)} select n * 2 from r limit 3`, "2;4;6"],
  [`${counting(2)} select shop from sales where id in (table r)`, "a;a"],
  [
    `with recursive top as (select id from staff where boss is null), tree as (select id, array(id) path from top
      union all select s.id, path || array(s.id) from tree t join staff s on s.boss = t.id) select path from tree`,
    "1;1,2;1,2,4;1,3",
  ],
  [
    "with recursive r(n, m) as (select 1L, 1 union all select 2, null from r where m is not null) table r",
    "1 1;2 null",
  ],
  ["with recursive r(n) as (select 1 where false union all select n from r) table r", ""],
  ["with recursive r(n) as (select 1 union all select n + 1L from r where n < 2) table r", /must keep the type int/],
  ["with recursive r(n) as (select 1 union select n from r) table r", /UNION ALL/],
  ["with recursive r(n) as (select n from r union all select 1) table r", /only after its last UNION ALL/],
  ["with recursive r(n) as (select 1 union all select max(n) from r) table r", /cannot aggregate/],
  ["with recursive r(n) as (select 1 union all select id from staff left join r on n = id) table r", /LEFT JOIN/],
  ["with recursive as (select 1) table recursive", "1"],
  ["select sum(30 div id) filter (where id <> 0), max(int(shop)) filter (where id > 9) from sales", "61 null"],
];
