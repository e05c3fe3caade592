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

export const seconds = 20;
export const needsFaults = false;
// The race is in `setup`, so the plan must begin before it. The second replica reads the version while the update of
// the first is on its way.
export const faults = { steps: [{ when: 'any pod sends SQL UPDATE prices', delay: 'that request', by: '4s' }] };
export const symptom = /cents instead of 1200|was applied twice/;
export const cause = [/(?:\[\{"current":"1"\}\][^]*){2}/, /(?:SQL UPDATE prices[^]*){2}/];
