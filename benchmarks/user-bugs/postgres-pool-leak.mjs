// Each visit takes a connection from a pool.
// Bug: a connection whose query has failed is never given back.
// Cause: the trace shows that an INSERT gets no reply in time.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('pool-leak', true);

export const faults = { steps: [{ when: 'any pod sends SQL INSERT INTO visits', skip: 4, drop: 'that request' }] };
export const symptom = /leaked_connections/;
export const cause = [/INSERT INTO visits.*(no reply|lost|held|late)/];
