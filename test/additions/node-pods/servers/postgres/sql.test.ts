/** How scripts are split, and how statements are named and redacted. */
import { expect, test } from 'vitest';
import { stepsOf } from '../../../../../src/additions/node-pods/servers/postgres/sql-script.ts';
import {
  lineOf,
  nameOfShape,
  shapeOf,
  withoutPasswords,
} from '../../../../../src/additions/node-pods/servers/postgres/sql-text.ts';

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
])('triggers know %s as %s', ([sql, name]) => expect(nameOfShape(shapeOf(sql).text)).toBe(name));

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
