// Each replica caches prices until a NOTIFY.
// Bug: it connects again after an error, but does not LISTEN again.
// Cause: the trace shows that a connection to the database ends.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('listen', true);

export const faults = { steps: [{ at: '2s', kill: 'pod/db-0' }] };
export const symptom = /cached \d+ stored/;
export const cause = [/db-0 +exits|resets the connection|times out|no reply/];
