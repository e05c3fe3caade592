/** A binding ends only when its result is known, because a failed one frees the room of its pod. */
import { expect, test } from 'vitest';
import { bindPod } from '../../../src/control-plane/scheduler/writes.ts';

const pod = { metadata: { name: 'web', namespace: 'default', uid: 'u' }, spec: {} };
const unbound = { type: 'done', object: pod };
const bound = { type: 'done', object: { ...pod, spec: { nodeName: 'node-0' } } };
const lost = { type: 'unanswered', definite: false };
const refused = (code: number) => ({ type: 'refused', status: { code, message: 'no' } });

test.each([
  ['a lost answer', [lost, bound], 'create get', 'bound'],
  ['a binding that is still on its way', [lost, unbound, refused(409), bound], 'create get create get', 'bound'],
  ['a timeout', [refused(504), unbound, { type: 'done' }], 'create get create', 'bound'],
  ['a refusal', [refused(403)], 'create', 'failed'],
])('%s', (_name, responses, requests, outcome) => {
  const verbs = [];
  const call = ({ verb }) => ({
    [Symbol.iterator]: () => ({ next: () => ({ done: true, value: responses[verbs.push(verb) - 1] }) }),
  });
  const flow = bindPod({ api: { call } }, pod, 'node-0');
  let step = flow.next();
  while (!step.done) step = flow.next();
  expect([verbs.join(' '), step.value.type]).toEqual([requests, outcome]);
});
