/**
 * Goal: a plan that takes long creates nothing for a spec that its owner no longer has. Method: a plan of two groups,
 * and a server that changes the owner in the cache while it answers.
 */
import { expect, test } from 'vitest';
import { carryOut } from '../../../actors/controllers/plan-flow.ts';
import { outdatedCreations } from '../../../src/control-plane/controllers/outdated-creations.ts';
import { create, plan } from '../../../src/control-plane/controllers/plan.ts';
import { podResource } from '../../../src/control-plane/controllers/resources.ts';
import { controllerReference, type KubeObject } from '../../../src/kubernetes/api/object-meta.ts';
import type { Status } from '../../../src/kubernetes/api/status.ts';
import type { ApiOutcome, RequestSubject } from '../../../src/kubernetes/client/api-client.ts';
import { sleep } from '../../../src/runtime/actor/flow.ts';
import { replicaSet } from './builders.ts';

const owner = replicaSet(2);
const scaled = replicaSet(0, {}, { generation: 2 });
const podOf = (name: string): KubeObject => ({
  metadata: { name, namespace: 'default', resourceVersion: '7', ownerReferences: [controllerReference(owner)] },
});
const lost: ApiOutcome = { type: 'unanswered', definite: false };
const missing: ApiOutcome = { type: 'refused', status: { code: 404 } as Status };
const done: ApiOutcome = { type: 'done', object: podOf('first'), revision: 7 };

/** The cache shows `later` from the first request on. */
function run(later: KubeObject | undefined, responses: ApiOutcome[]) {
  const sets = new Map<string, KubeObject | undefined>([['default/web', owner]]);
  const both = plan([[create(podResource, podOf('first'))], [create(podResource, podOf('second'))]]);
  const sent: string[] = [];
  const api = {
    *callAll(subjects: readonly RequestSubject[]) {
      sent.push(...subjects.map(({ verb, name, body }) => `${verb} ${name || (body as KubeObject).metadata.name}`));
      sets.set('default/web', later);
      yield* sleep(1);
      return [responses.shift() ?? done];
    },
  };
  const isOutdated = outdatedCreations(both, { pods: new Map(), sets } as never);
  const flow = carryOut(both, { api: api as never, fence: null, isOutdated });
  for (;;) {
    const step = flow.next();
    if (step.done === true) return { sent, ...step.value };
  }
}

test("a change of the owner's status does not cancel pending creations", () => {
  const counted = replicaSet(2, { replicas: 1 }, { resourceVersion: '8' });
  expect(run(counted, [lost])).toMatchObject({ type: 'done', sent: ['create first', 'create first', 'create second'] });
});

test.each([
  ['scaled', scaled],
  ['deleted', undefined],
  ['replaced', replicaSet(2, {}, { uid: 'another' })],
])('a lost creation is not sent again for an owner that was %s', (_what, later) => {
  expect(run(later, [lost, missing])).toEqual({
    type: 'outdated',
    sent: ['create first', 'get first'],
    requirements: [],
    written: [],
  });
});

test('the next reconcile waits for an object whose response was lost, and the rest of the plan is dropped', () => {
  expect(run(scaled, [lost, done])).toEqual({
    type: 'outdated',
    sent: ['create first', 'get first'],
    requirements: [{ type: 'revision', resource: '/pods', revision: 7 }],
    written: [expect.objectContaining({ verb: 'create' })],
  });
});
