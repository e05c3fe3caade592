// The test of express/migrate.mjs, whose bug is modelled on rickbergfalk/postgrator#100.
import assert from 'node:assert/strict';
import { call, rows, serviceTest } from './express/service-test.mjs';

async function price() {
  const { ok, text } = await call('GET', 'http://catalog/prices/lamp');
  if (ok) assert(text === '1200', `the lamp costs ${text} cents instead of 1200`);
}

const schema = `
CREATE TABLE migrations (version int NOT NULL);
CREATE TABLE prices (product text PRIMARY KEY, amount int NOT NULL);
INSERT INTO prices VALUES ('lamp', 12);
INSERT INTO migrations VALUES (1);
`;
const roles = { catalog: { kind: 'Deployment', replicas: 2 } };

export const migrateTest = (hasBug) => ({
  ...serviceTest('migrate', hasBug, roles, schema),
  workloads: [{ run: price, rate: 2 }],
  async check() {
    const [twice] = await rows('SELECT version FROM migrations GROUP BY 1 HAVING count(*) > 1');
    assert(!twice, `migration ${twice?.version} was applied twice`);
  },
});

export default migrateTest(true);

export const seed = 1;
export const seconds = 20;
// The race is in `setup`, before any fault can begin. The plan only restarts the replicas together.
export const needsFaults = false;
export const faults = { steps: [{ at: '1s', kill: 'every pod with app=catalog', for: '1s' }] };
export const symptom = /cents instead of 1200|was applied twice/;
export const cause = [/(?:\[\{"current":"1"\}\][^]*){2}/, /(?:SQL UPDATE prices[^]*){2}/];
