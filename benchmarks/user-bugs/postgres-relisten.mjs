// The test of express/relisten.mjs, whose bug is modelled on bakape/shamichan#1095.
import assert from 'node:assert/strict';
import { call, rows, serviceTest } from './express/service-test.mjs';

let writes = 0;
const write = ({ client }) =>
  call('PUT', `http://settings-${client % 2}.settings/settings/flag-${++writes % 3}/value-${writes}`);

const schema = `
CREATE TABLE settings (name text PRIMARY KEY, value text NOT NULL);
CREATE FUNCTION announce() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NOTIFY settings; RETURN NULL; END $$;
CREATE TRIGGER announce AFTER INSERT OR UPDATE ON settings EXECUTE FUNCTION announce();
`;
const roles = { settings: { kind: 'StatefulSet', replicas: 2 } };

export const relistenTest = (hasBug) => ({
  ...serviceTest('relisten', hasBug, roles, schema),
  workloads: [{ run: write, clients: 2, rate: 2 }],
  settleMs: 60_000,
  async check() {
    const stored = await rows('SELECT name, value FROM settings');
    for (const pod of ['settings-0', 'settings-1']) {
      const cache = JSON.parse((await call('GET', `http://${pod}.settings/settings`)).text);
      for (const { name, value } of stored)
        assert(cache[name] === value, `${pod} has ${cache[name]} for ${name} instead of ${value}`);
    }
  },
});

export default relistenTest(true);

export const seconds = 20;
export const faults = { steps: [{ at: '2s', kill: 'pod/db-0', for: '1s' }] };
export const symptom = /settings-\d has \S+ for flag-\d instead of/;
export const cause = [/has not repeated SQL LISTEN settings/];
