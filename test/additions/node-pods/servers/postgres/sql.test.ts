/** How scripts are split, and how statements are named and redacted. */
import { expect, test } from 'vitest';
import { namesOfQuery } from '../../../../../src/additions/node-pods/servers/postgres/sql-names.ts';
import { stepsOf } from '../../../../../src/additions/node-pods/servers/postgres/sql-script.ts';
import { lineOf, withoutPasswords } from '../../../../../src/additions/node-pods/servers/postgres/sql-text.ts';

test.for([
  "SELECT ';', 'it''s;', E'\\';', 'a\\', \"b;\"",
  'SELECT 1 -- ;\n + /* ; /* ; */ ; */ 2',
  'DO $a$ BEGIN PERFORM $$;$$; END $a$',
  'PREPARE p AS SELECT a$b$, $1',
  'CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT 2)',
  'create or replace function f() returns int begin atomic select case when true then 1 end; select 2; end',
  'BEGIN',
])('a script has this as one statement: %s', (sql) => {
  expect([...stepsOf(`-- first\n${sql};;\nEND`)].map((step) => step['sql'])).toEqual([sql, 'END']);
});

test('a script can be a dump', () => {
  const dump =
    '\\restrict key\n\\connect "My shop" clerk\nCOPY t (k) FROM stdin;\n\'a;\\N\n\\.\nCOPY u FROM STDIN;\n\\.\n';
  expect([...stepsOf(dump)]).toEqual([
    { type: 'connect', database: 'My shop', user: 'clerk' },
    { type: 'statement', sql: 'COPY t (k) FROM stdin', rows: "'a;\\N\n" },
    { type: 'statement', sql: 'COPY u FROM STDIN', rows: '' },
  ]);
  expect(() => [...stepsOf('\\i other.sql')]).toThrow('the command \\i of psql is not supported');
});

test.for([
  ['/* tag */ commit;', 'COMMIT'],
  ['insert into "public"."payments" values ($1) on conflict do update set a = 1', 'INSERT INTO public.payments'],
  ["SELECT 'FROM x' FROM accounts FOR UPDATE SKIP LOCKED", 'SELECT FROM accounts'],
  ['WITH next AS (SELECT id FROM jobs FOR UPDATE SKIP LOCKED) UPDATE jobs SET a = 1', 'UPDATE jobs'],
  ['SELECT pg_advisory_lock(1)', 'SELECT pg_advisory_lock'],
  ['SELECT 1', 'SELECT'],
  ['SELECT extract(epoch FROM created), trim(both FROM note) FROM orders', 'SELECT FROM orders'],
  ['SELECT extract(epoch FROM now())', 'SELECT extract'],
  ['SELECT a IS NOT DISTINCT FROM b FROM orders', 'SELECT FROM orders'],
  ['SELECT (SELECT count(*) FROM items) FROM orders WHERE id IN (SELECT id FROM paid)', 'SELECT FROM orders'],
  ['SELECT (SELECT 1 FROM items) FROM (SELECT * FROM ONLY orders) o', 'SELECT FROM orders'],
  ['SELECT EXISTS (SELECT 1 FROM orders)', 'SELECT FROM orders'],
  ['(SELECT 1 FROM orders) UNION (SELECT 2 FROM items)', 'SELECT FROM orders'],
  ['WITH late (id) AS MATERIALIZED (SELECT id FROM orders) SELECT * FROM late', 'SELECT FROM orders'],
  ['WITH orders AS (SELECT * FROM orders) SELECT * FROM orders', 'SELECT FROM orders'],
  ['WITH paid AS (SELECT id FROM payments) SELECT * FROM orders JOIN paid USING (id)', 'SELECT FROM orders'],
  ['SELECT $q$ it\'s; FROM x $q$, "from" /* /* */ FROM y */ -- FROM z\nFROM orders', 'SELECT FROM orders'],
  ['UPDATE "<redacted>_a" SET b = 1', 'UPDATE <redacted>_a'],
  ['BEGIN; SELECT 1 FROM orders; DELETE FROM orders; COMMIT', 'DELETE FROM orders'],
  ['', ''],
])('triggers know %s as %s', ([sql, name]) => expect(namesOfQuery(sql).main).toBe(name));

test.for([
  ['begin;update a set b = 1;/* done */commit;', ['BEGIN', 'UPDATE a', 'COMMIT']],
  ["INSERT INTO a VALUES ('; COMMIT') -- ; COMMIT", ['INSERT INTO a']],
  ['DO $$ BEGIN DELETE FROM a; COMMIT; END $$; LISTEN b', ['DO', 'LISTEN']],
  ['WITH old AS (DELETE FROM a RETURNING *) INSERT INTO b SELECT * FROM old', ['DELETE FROM a', 'INSERT INTO b']],
  ['INSERT INTO a VALUES (1) ON CONFLICT (id) DO UPDATE SET b = 2', ['INSERT INTO a']],
  ['CREATE TABLE a (b int REFERENCES c (d) ON UPDATE CASCADE)', ['CREATE']],
] as const)('a trigger can name each statement of %s', ([sql, names]) => expect(namesOfQuery(sql).all).toEqual(names));

test('a saved trigger still fires if it names a query by the word after its first FROM', () => {
  expect(namesOfQuery('SELECT extract(epoch FROM created) FROM orders').all).toContain('SELECT FROM created');
});

test.for([
  ["UPDATE t\n  SET a = 'b'", "UPDATE t SET a = 'b'"],
  ["INSERT INTO users (password) VALUES ('cut o", 'INSERT INTO users (password) VALUES (<redacted>'],
  ['UPDATE users SET a = $1, password = $x$b$x$', 'UPDATE users SET a = $1, password = <redacted>'],
])('a statement that waits is shown without its password: %j', ([sql, line]) => expect(lineOf(sql)).toBe(line));

test('a log loses its passwords', () => {
  expect(withoutPasswords("ALTER USER a PASSWORD 'it''s'; UPDATE u SET \"password\" = E'x\\'y', b = 'c'")).toBe(
    'ALTER USER a PASSWORD <redacted>; UPDATE u SET "password" = <redacted>, b = \'c\'',
  );
});
