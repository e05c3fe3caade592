/**
 * Goal: if there is no response to a creation, the controller finds out whether the object was created, without
 * creating anything twice. Method: a server with scripted responses.
 */
import { expect, test } from 'vitest';
import { type ApiCall, create, patch } from '../../../src/control-plane/controllers/plan.ts';
import { podResource } from '../../../src/control-plane/controllers/resources.ts';
import { retryCreations } from '../../../src/control-plane/controllers/retry-creations.ts';
import type { KubeObject } from '../../../src/kubernetes/api/object-meta.ts';
import type { Status } from '../../../src/kubernetes/api/status.ts';
import type { ApiOutcome } from '../../../src/kubernetes/client/api-client.ts';
import { sleep } from '../../../src/runtime/actor/flow.ts';

const lost: ApiOutcome = { type: 'unanswered', definite: false };
const timedOut = refused(504, 'Timeout');
const alreadyThere = refused(409, 'AlreadyExists');

function refused(code: number, reason: string): ApiOutcome {
  return { type: 'refused', status: { kind: 'Status', status: 'Failure', code, reason } as Status };
}

function podOf(owner: string, name = 'web-x7k2p'): KubeObject {
  const controller = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: owner, controller: true };
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'default', ownerReferences: [controller] } };
}

/** Runs to the end with the responses that each attempt gets, and tells what was sent. */
function settle(writes: readonly ApiCall[], first: readonly ApiOutcome[], script: readonly (readonly ApiOutcome[])[]) {
  const sent: string[] = [];
  let turn = 0;
  const flow = retryCreations(writes, first, function* (asked) {
    sent.push(asked.map(({ verb, name, body }) => `${verb} ${name || (body as KubeObject).metadata.name}`).join(', '));
    const responses = script[Math.min(turn, script.length - 1)] ?? [];
    turn += 1;
    yield* sleep(1);
    return responses;
  });
  for (let step = flow.next(); ; step = flow.next()) {
    if (step.done === true) return { responses: step.value, sent };
    expect(step.value.type).toBe('sleep');
  }
}

const pod = create(podResource, podOf('set-1'));
const done: ApiOutcome = { type: 'done', object: podOf('set-1'), revision: 7 };

test('definite outcomes are not retried', () => {
  for (const response of [done, alreadyThere, refused(403, 'Forbidden')]) {
    expect(settle([pod], [response], [])).toEqual({ responses: [response], sent: [] });
  }
  const change = patch(podResource, podOf('set-1'), {});
  expect(settle([change], [lost], [])).toEqual({ responses: [lost], sent: [] });
});

test('a creation that had no effect is retried', () => {
  expect(settle([pod], [lost], [[timedOut], [done]])).toEqual({
    responses: [done],
    sent: ['create web-x7k2p', 'create web-x7k2p'],
  });
});

test('a retry without effect leaves the first attempt indeterminate', () => {
  const nobodyThere: ApiOutcome = { type: 'unanswered', definite: true };
  expect(settle([pod], [lost], [[nobodyThere], [alreadyThere], [done]]).responses).toEqual([done]);
  // What was never sent is for whoever sends it.
  expect(settle([pod], [nobodyThere], [])).toEqual({ responses: [nobodyThere], sent: [] });
});

test('a creation that exhausted a quota is found although its retry is rejected', () => {
  const full = refused(403, 'Forbidden');
  expect(settle([pod], [lost], [[full], [done]]).responses).toEqual([done]);
  expect(settle([pod], [lost], [[full], [refused(404, 'NotFound')]]).responses).toEqual([full]);
});

test('a creation whose response was lost is found, with its revision', () => {
  const { responses, sent } = settle([pod], [timedOut], [[alreadyThere], [done]]);
  expect(responses).toEqual([done]);
  expect(sent).toEqual(['create web-x7k2p', 'get web-x7k2p']);
});

test('the lookup of an existing object is retried too', () => {
  const { responses, sent } = settle([pod], [lost], [[alreadyThere], [lost], [timedOut], [done]]);
  expect(responses).toEqual([done]);
  expect(sent).toEqual(['create web-x7k2p', 'get web-x7k2p', 'get web-x7k2p', 'get web-x7k2p']);
});

test("another owner's object of that name, and one that is gone again, are a conflict", () => {
  const foreign: ApiOutcome = { type: 'done', object: podOf('set-2'), revision: 7 };
  expect(settle([pod], [lost], [[alreadyThere], [foreign]]).responses).toEqual([alreadyThere]);
  expect(settle([pod], [lost], [[alreadyThere], [refused(404, 'NotFound')]]).responses).toEqual([alreadyThere]);
});

test('only indeterminate creations of a batch are retried, a limited number of times', () => {
  const other = create(podResource, podOf('set-1', 'web-other'));
  const { responses, sent } = settle([other, pod], [done, lost], [[timedOut]]);
  expect(responses).toEqual([done, timedOut]);
  expect(sent.length).toBeGreaterThan(5);
  expect(new Set(sent)).toEqual(new Set(['create web-x7k2p']));
});

test('a creation with generateName is not retried, because that would create a duplicate', () => {
  const unnamed = create(podResource, podOf('set-1', ''));
  expect(settle([unnamed], [lost], []).sent).toEqual([]);
});
