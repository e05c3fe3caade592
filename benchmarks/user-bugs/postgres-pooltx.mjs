// The test of express/pooltx.mjs, whose bug is modelled on levy-street/world-of-claudecraft#126.
import assert from 'node:assert/strict';
import { call, rows, serviceTest } from './express/service-test.mjs';

let accounts = 0;
const acknowledged = [];

async function ban() {
  const account = `account-${++accounts}`;
  if ((await call('POST', `http://moderation/bans/${account}`)).ok) acknowledged.push(account);
}

const schema = `
CREATE TABLE accounts (name text PRIMARY KEY, banned boolean NOT NULL DEFAULT false);
CREATE TABLE actions (id serial PRIMARY KEY, account text NOT NULL);
INSERT INTO accounts SELECT 'account-' || n FROM generate_series(1, 2000) n;
`;
const roles = { moderation: { kind: 'Deployment', replicas: 2 } };

export const pooltxTest = (hasBug) => ({
  ...serviceTest('pooltx', hasBug, roles, schema),
  workloads: [{ run: ban, clients: 3, rate: 5 }],
  async check() {
    const banned = (await rows('SELECT name FROM accounts WHERE banned')).map(({ name }) => name);
    const recorded = (await rows('SELECT account FROM actions')).map(({ account }) => account);
    for (const account of banned) assert(recorded.includes(account), `${account} is banned without a record`);
    for (const account of recorded) assert(banned.includes(account), `${account} has a record and is not banned`);
    for (const account of acknowledged)
      assert(banned.includes(account), `the ban of ${account} was acknowledged and is lost`);
  },
});

export default pooltxTest(true);

export const seconds = 8;
// Two bans can also meet at one replica without a fault.
export const needsFaults = false;
// The database restarts, and so rolls the update back, while the replica is paused. The replica then reads the reply,
// discards the closed connection, and sends the rest of the ban over another one.
const when = 'any pod sends SQL UPDATE accounts';
export const faults = {
  steps: [
    { when, delay: 'that request', by: '50ms' },
    { when, pause: 'that member', for: '4800ms' },
    { when, at: '200ms', kill: 'pod/db-0' },
  ],
};
export const symptom = /is banned without a record|has a record and is not banned|was acknowledged and is lost/;
// The trace shows that two statements of the wrong ban have used different connections.
export const cause = [
  /(account-\d+) [^]*\[connection (\d+)\] SQL (?:UPDATE|INSERT).*"\1"[^]*\[connection (?!\2\])\d+\] SQL (?:INSERT|COMMIT).*"\1"/,
];
