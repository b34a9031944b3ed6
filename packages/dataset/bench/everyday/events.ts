/** Returns a query of DuckDB for clean rows with a column of each common kind. */
export function eventsSql(rowCount: number): string {
  return `SELECT i AS id, k, n, x, ts, ts::DATE AS day, price, k % 2 = 0 AS flag, n::VARCHAR AS n_text, price::VARCHAR AS price_text,
    strftime(ts, '%Y-%m-%d %H:%M:%S') AS iso, strftime(ts, '%Y-%m-%dT%H:%M:%S.%gZ') AS zulu, day::VARCHAR AS day_text,
    strftime(ts, '%d/%m/%Y %H:%M') AS european, strftime(ts, '%m/%d/%Y') AS american, strftime(ts, '%-d %b %Y') AS spelled,
    flag::VARCHAR AS flag_text, ' User ' || n || ' of Town ' || k || ' ' AS name, 'user' || n || '@host' || k || '.example' AS email,
    'https://host' || k || '.example/shop/' || n || '?q=' || i AS url, 'a' || n || ',b' || k || ',c' || i % 7 AS tags,
    to_base64(encode(email)) AS coded, [n, k, k, 7] AS numbers, [x, price::DOUBLE, 1]::FLOAT[] AS vector, MAP {'n': n, 'k': k} AS counts,
    {'n': n, 'email': email} AS who,
    '{"user":{"id":' || n || ',"city":"c' || k || '"},"amount":' || price || ',"items":[' || k || ',2]}' AS body
  FROM (SELECT i, (hash(i) % 1000)::INT AS k, (hash(i + 1) % 1000000)::INT AS n, (hash(i + 2) % 10000000) / 997 AS x,
    ((hash(i + 3) % 1000000) / 100)::DECIMAL(12, 2) AS price, to_timestamp(1600000000 + (hash(i + 4) % 100000000)::BIGINT) AS ts
    FROM range(${rowCount}) r(i))`;
}
