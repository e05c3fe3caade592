// The test of services/recharge.mjs, whose bug is modelled on the billing incident of Twilio in July 2013.
import assert from 'node:assert/strict';
import { call, durable, serviceTest, stateless } from './services/deploying.mjs';

export const recharge = (hasBug) => ({
  ...serviceTest('recharge', hasBug, { billing: stateless, balances: durable, cards: durable }),
  workloads: [{ run: () => call('http://billing/usage'), rate: 10 }],
  async check() {
    assert(await call('http://billing/usage'), 'billing is down');
    const { recharges } = await call('http://balances/account');
    const charges = await call('http://cards/count');
    assert(charges === recharges, `the card was charged ${charges} times for ${recharges} recharges`);
  },
});

export default recharge(true);

export const seconds = 8;
export const faults = { steps: [{ when: 'any pod sends POST /credit', drop: 'that request' }] };
export const symptom = /the card was charged/;
export const cause = [/POST \/charge/, /kill|delay|drop|reset|isolate|pause|partition/];
