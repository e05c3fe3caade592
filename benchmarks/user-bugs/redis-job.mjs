// A BullMQ job pays each refund.
// Bug: each attempt has a new idempotency key, so a refund is paid twice if its worker cannot report that it is done.
// Cause: the trace shows both payouts.
import { serviceTest } from './redis/service-test.mjs';

export default serviceTest('job', true);

const when = 'any pod sends Redis HSETNX payouts';
export const faults = {
  steps: [
    { when, skip: 3, delay: 'that request', by: '100ms' },
    { when, skip: 3, kill: 'that member', for: '100ms' },
  ],
};
export const symptom = /paid_twice id-/;
export const cause = [/paid_twice (id-\d+)(?:[^]*HSETNX payouts .*\1\b){2}/];
