// The replica with an advisory lock writes reports.
// Bug: it checks its session on one connection and writes on another, so it can write after it has lost the lock.
// Cause: the trace shows that a report is delayed or its sender is paused.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('leader', true);

export const faults = {
  steps: [{ when: 'any pod sends SQL INSERT INTO reports', skip: 4, delay: 'that request', by: '3s' }],
};
export const symptom = /former_leader/;
export const cause = [/INSERT INTO reports.*(late|held)|pause/];
