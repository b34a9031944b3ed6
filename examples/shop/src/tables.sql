-- Each compaction leaves a copy of the last file. The retention must only be longer than any query or write.
CREATE TABLE IF NOT EXISTS delta.`${lake}/orders` (id STRING, item STRING, cents INT, at TIMESTAMP) USING delta
TBLPROPERTIES (delta.deletedFileRetentionDuration = '${retention}', delta.logRetentionDuration = '${retention}', delta.targetFileSize = '8mb');

CREATE TABLE IF NOT EXISTS delta.`${lake}/dead_letters` (at TIMESTAMP, value STRING, problem STRING) USING delta
TBLPROPERTIES (delta.deletedFileRetentionDuration = '${retention}', delta.logRetentionDuration = '${retention}', delta.targetFileSize = '8mb');

CREATE TABLE IF NOT EXISTS delta.`${lake}/report` (day DATE, item STRING, orders BIGINT, revenue DECIMAL(15, 2)) USING delta
TBLPROPERTIES (delta.deletedFileRetentionDuration = '${retention}', delta.logRetentionDuration = '${retention}');
