// Workers claim jobs with SKIP LOCKED for a second.
// Bug: a worker finishes a job although its claim has expired.
// Cause: the trace shows that the job is claimed twice.
import { serviceTest } from './postgres/service-test.mjs';

export default serviceTest('skip-locked', true);

export const faults = {
  steps: [{ when: 'any pod sends SQL DELETE FROM jobs', skip: 4, delay: 'that request', by: '1400ms' }],
};
export const symptom = /done_twice/;
export const cause = [/done_twice (id-\d+)[^]*"\1","claim":"1"[^]*"\1","claim":"2"/];
