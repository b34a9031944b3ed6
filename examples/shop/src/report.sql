INSERT OVERWRITE delta.`${lake}/report`
SELECT to_date(at) AS day, item, count(*) AS orders, CAST(sum(cents) * 0.01 AS DECIMAL(15, 2)) AS revenue
FROM delta.`${lake}/orders`
GROUP BY ALL;
