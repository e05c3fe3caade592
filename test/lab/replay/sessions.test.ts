/** The trace of a failure shows the transactions around the statements that the violation names. */
import { expect, test } from 'vitest';
import { namesOfQuery } from '../../../src/additions/node-pods/servers/postgres/sql-names.ts';
import { mention, type RunMessage } from '../../../src/lab/replay/core/run-message.ts';
import { traceOf } from '../../../src/lab/replay/core/trace.ts';

/** Each line is `POD CONNECTION: STATEMENT -> RESULT`, `POD CONNECTION: end` or `POD CONNECTION: wait POD CONNECTION`. */
function traceText(violation: string, script: string): string {
  const messages: RunMessage[] = [];
  const add = (message: Partial<RunMessage>, text = '', content = `${message.type} ${text}`): number => {
    const number = messages.length + 1;
    const related = Array.from(content.matchAll(/'(.*?)'/g), ([, value]) => value);
    const parts = [{ ...mention('', text), content, related }];
    return messages.push({ number, atMs: number, names: [], cause: 0, parts, ...message } as RunMessage);
  };
  const connectionOf = (text: string) => ({ client: `pod/${text.split(' ')[0]}`, number: Number(text.split(' ')[1]) });
  // So many kinds of statements come first that no later one is shown for being new.
  const first = Array.from('abcdefghij', (letter) => `other 1: SELECT FROM ${letter} -> error`);
  for (const line of [...first, ...script.trim().split(/\n\s*/)]) {
    const [session, sql, result] = line.split(/: | -> /);
    const connection = connectionOf(session);
    const ofServer = { from: 'pod/db', to: connection.client, connection };
    const blockers = { direct: [connectionOf(sql.slice('wait '.length))], roots: [] };
    if (sql === 'end') add({ ...ofServer, traffic: 'connection', type: 'closes the connection' });
    else if (sql.startsWith('wait')) add({ ...ofServer, to: 'pod/db', traffic: 'note', type: 'waits', blockers });
    else {
      const request = {
        from: connection.client,
        to: 'pod/db',
        connection,
        requestName: `SQL ${namesOfQuery(sql).main}`,
      };
      const answers = add({ ...request, traffic: 'request', type: `SQL ${sql}` });
      if (result !== undefined) add({ ...ofServer, traffic: 'response', type: 'answer', answers }, result);
    }
  }
  return traceOf({ messages, events: [] }, { claim: 'check: it holds', text: violation, atMs: null, names: [] }).text;
}

test('a write says that it has left its transaction, or was rolled back with it', () => {
  const text = traceText(
    'account-7 has a record and is not banned',
    `app 1: BEGIN -> BEGIN
     app 1: UPDATE accounts SET banned WHERE account-7 -> UPDATE 1
     app 2: INSERT INTO actions VALUES (account-7) -> INSERT 0 1
     app 1: end`,
  );
  expect(text).toMatch(/\[connection 1\] SQL BEGIN.*account-7 \(rolled back when its connection ends in 27\)/s);
  expect(text).toMatch(/\[connection 2\] SQL INSERT .* \(outside of the open transaction of 23\)/);
});

test('a late commit comes with the read that has passed it by, and with what its reader did next', () => {
  const text = traceText(
    'order-4 was never shipped',
    `shop 1: BEGIN -> BEGIN
     shop 1: INSERT INTO outbox VALUES (order-4) -> INSERT 0 1
     relay 1: SELECT FROM outbox WHERE id > 2 -> SELECT 0
     relay 1: SELECT FROM outbox WHERE id > 3 -> SELECT 1
     relay 1: UPDATE checkpoint SET id = 5 -> UPDATE 1
     shop 1: COMMIT -> COMMIT
     relay 1: SELECT FROM outbox WHERE id > 5 -> SELECT 0`,
  );
  expect(text).toMatch(
    /id > 3.* \(cannot see the uncommitted write 23\).*checkpoint.*COMMIT.*id > 5.*the first after/s,
  );
  expect(text).not.toContain('id > 2');
});

test('a wrong read comes with the last transactions that wrote its table', () => {
  const migration = (pod: string) => `${pod} 1: BEGIN -> BEGIN
    ${pod} 1: SELECT FROM migrations -> SELECT 1
    ${pod} 1: UPDATE prices SET amount = cents -> UPDATE 1
    ${pod} 1: COMMIT -> COMMIT`;
  const read = 'one 1: SELECT FROM prices -> SELECT 1 120000';
  const text = traceText('the lamp costs 120000', [migration('one'), migration('two'), read].join('\n'));
  for (const pod of ['one', 'two']) expect(text).toMatch(new RegExp(`pod/${pod} .* SELECT FROM migrations`));
});

test('a wait comes with the transaction that holds the lock', () => {
  const text = traceText(
    'order-1 was not charged',
    `reporter 1: BEGIN -> BEGIN
     reporter 1: LOCK TABLE charges -> LOCK TABLE
     bank 1: INSERT INTO charges VALUES (order-1)
     bank 1: wait reporter 1`,
  );
  expect(text).toMatch(/LOCK TABLE charges.*INSERT.*waits/s);
});

test('a subscription that has ended with its connection is named, unless it was repeated', () => {
  const listen = (session: string) => `${session}: LISTEN settings -> LISTEN`;
  const script = [listen('one 1'), listen('two 1'), 'one 1: end', 'two 1: end', listen('two 2')].join('\n');
  expect(traceText('the cache is stale', script).match(/.* has not repeated .*/g)).toEqual([
    'pod/one has not repeated SQL LISTEN settings since its connection 1 ended at 0.0250 s.',
  ]);
});

/** Returns the lines of a deposit that reads the balance, and writes it back with 10 more. */
function deposit(pod: string, account: string, balance: number): readonly string[] {
  return [
    'BEGIN -> BEGIN',
    `SELECT balance FROM accounts WHERE id = '${account}' -> SELECT 1 ${balance}`,
    `UPDATE accounts SET balance = ${balance + 10} WHERE id = '${account}' -> UPDATE 1`,
    'COMMIT -> COMMIT',
  ].map((line) => `${pod} 1: ${line}`);
}

const interleaved = (one: readonly string[], other: readonly string[]) => one.flatMap((line, at) => [line, other[at]]);
const inTurn = (account: string, from: number) =>
  Array.from({ length: 15 }, (_, index) => deposit(index % 2 ? 'one' : 'two', account, from + 10 * index)).flat();
const race = (account: string, balance: number) =>
  interleaved(deposit('one', account, balance), deposit('two', account, balance));

test.for([
  ['alice has 31, but deposited 32', 'alice'],
  ['account-7 has 31, but deposited 32', 'account-7'],
])('a lost update is shown, although most statements have the name in "%s"', ([violation, account]) => {
  const script = [...race('bob', 0), ...inTurn(account, 0), ...race(account, 150), ...inTurn(account, 160)];
  const text = traceText(violation, script.join('\n'));
  expect(text).toMatch(/SELECT 1 150.*SELECT 1 150.*balance = 160.*balance = 160/s);
  expect(text).toMatch(/pod\/two .* = 160 .*\(follows the read 163, which has not seen the write 165\)/);
  expect(text).toContain(`--about ${account}`);
});

test('a lost update is shown if the violation has only a total', () => {
  const script = [...inTurn('alice', 0), ...race('alice', 150), ...inTurn('alice', 160)];
  expect(traceText('31 !== 32', script.join('\n'))).toMatch(/ = 160 .*has not seen the write/);
});

test.for([
  ['of other rows', interleaved(deposit('one', 'alice', 0), deposit('two', 'bob', 0))],
  ['one after the other', [...deposit('one', 'alice', 0), ...deposit('two', 'alice', 0)]],
  [
    'that add rows after polls',
    ['SELECT FROM log -> SELECT 0', 'INSERT INTO log -> INSERT 0 1'].flatMap((sql) => [
      `one 1: ${sql}`,
      `two 1: ${sql}`,
    ]),
  ],
  ['of which one is rolled back', race('alice', 0).with(7, 'two 1: COMMIT -> ROLLBACK')],
  ['of which one loses its connection', race('alice', 0).with(7, 'two 1: end')],
  ['of which one finds no row', race('alice', 0).map((line) => line.replace(/^(two.*UPDATE) 1/, '$1 0'))],
] as const)('two updates %s are no lost update', ([, script]) => {
  expect(traceText('alice has too little', script.join('\n'))).not.toContain('has not seen');
});

test('a plain word of the violation is a name if a statement has it as a value', () => {
  const script = ['bob', 'alice', 'carol'].map((name) => `app 1: INSERT INTO bans VALUES ('${name}') -> INSERT 0 1`);
  expect(traceText('alice is banned', script.join('\n'))).toContain("VALUES ('alice')");
});
