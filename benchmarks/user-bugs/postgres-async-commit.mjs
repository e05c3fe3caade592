// Notes are acknowledged after their COMMIT.
// Bug: with synchronous_commit = off, a crash of the server loses an acknowledged note.
// Cause: the trace shows that the server exits after the COMMIT of the note.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('async-commit', true);

export const faults = { steps: [{ when: 'any pod sends SQL COMMIT', skip: 4, times: 4, at: '4ms', kill: 'pod/db-0' }] };
export const symptom = /lost id-/;
export const cause = [/lost (id-\d+)[^]*COMMIT.*"\1"[^]*db-0 +exits/];
