// A payment is retried until its transaction succeeds.
// Bug: an error of COMMIT is taken for a rollback, so the payment is made twice.
// Cause: the trace shows that the payment is committed twice.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('lost-commit', true);

export const faults = { steps: [{ when: 'any pod sends SQL COMMIT', skip: 4, delay: 'that request', by: '2s' }] };
export const symptom = /paid_twice/;
export const cause = [/paid_twice (id-\d+)[^]*COMMIT.*"\1"[^]*COMMIT.*"\1"/];
