-- A SERIALIZABLE transaction reads two rows with the same primary key, and commits.
-- reused-key.md explains it.
--
-- Usage:   psql -X -f reused-key.sql
-- Needs:   that a second psql reaches the same server, as through PGHOST, PGPORT, PGUSER and
--          PGDATABASE. It is the session T2.
-- Leaves:  nothing. It creates the table reused_key, and drops it.
\set ON_ERROR_STOP on

-- The index has several pages, so the first and the last group are on different ones.
CREATE TABLE reused_key (id int PRIMARY KEY, grp int NOT NULL);
CREATE INDEX ON reused_key (grp);
INSERT INTO reused_key SELECT n, n FROM generate_series(1, 5000) n;
ANALYZE reused_key;

-- T1 takes its snapshot, in which row 1 exists.
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT * FROM reused_key WHERE id = 1;

-- T2 finds that row by the other index, deletes it, and commits.
\! psql -X -c 'BEGIN ISOLATION LEVEL SERIALIZABLE' -c 'DELETE FROM reused_key WHERE grp = 1' -c COMMIT

-- T1 takes the key. That is possible only after T2, but its snapshot is from before T2.
-- If the server refuses it, the table is still dropped.
\set ON_ERROR_STOP off
INSERT INTO reused_key VALUES (1, 5000);
SELECT * FROM reused_key WHERE id = 1;
COMMIT;

DROP TABLE reused_key;
