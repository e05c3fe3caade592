// The test of services/pool-leak.mjs, whose bug is modelled on tediousjs/tedious-connection-pool#56.
import assert from 'node:assert/strict';
import { call, serviceTest, stateless } from './services/deploying.mjs';

export const poolLeak = (hasBug) => ({
  ...serviceTest('pool-leak', hasBug, { api: stateless, db: { kind: 'StatefulSet', port: 5432 } }),
  workloads: [{ run: ({ client }) => call('http://api/user', { id: client }), clients: 5, rate: 10 }],
  check: async () => assert(await call('http://api/user', { id: 1 }), 'the API does not recover'),
});

export default poolLeak(true);

export const seconds = 45;
export const faults = { steps: [{ at: '2s', pause: 'pod/db-0', for: '18s' }] };
export const symptom = /the API does not recover/;
export const cause = [/timeout/, /the pool is exhausted/];
