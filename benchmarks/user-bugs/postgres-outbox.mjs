// A relay sends the events of an outbox table.
// Bug: it remembers the highest ID, but transactions need not commit in the order of their IDs.
// Cause: the trace shows that the event is inserted, and committed later.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('outbox', true);

export const faults = { steps: [{ when: 'any pod sends SQL COMMIT', skip: 4, delay: 'that request', by: '3s' }] };
export const symptom = /never_sent/;
export const cause = [/never_sent (id-\d+)[^]*INSERT INTO outbox.*"\1"[^]*COMMIT.*"\1"/];
