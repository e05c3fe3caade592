/** How the search names the requests of the user's code, and aims faults at them. */
import { expect, test } from 'vitest';
import { parseCommandLine } from '../../../src/cli/core/command-line.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { nameOfRequest } from '../../../src/cluster/faults/core/requests.ts';
import { reduce } from '../../../src/lab/engine/reduce.ts';
import { ClientLinks } from '../../../src/runtime/fabric/client-links.ts';

test.each([
  [{ type: 'range', query: { range: { start: 'order/a1-7f/items' } } }, 'get order/*/items'],
  [{ transaction: { success: [{ type: 'range' }], failure: [{ type: 'put', key: 'seat/7' }] } }, 'put seat/*'],
  [{ verb: 'update', resource: 'pods', name: 'web-0', subresource: 'status' }, 'update pods/web-*/status'],
  [{ type: 'status' }, null],
])('%j is named %s', (request, name) => {
  expect(nameOfRequest({ request })).toBe(name);
});

test('skip needs a trigger', () => {
  expect(() => parseFaultPlan({ steps: [{ skip: 1, compact: 'history' }] })).toThrow('the trigger that skip refers to');
});

test('the steps of a series shrink together to the request that matters', async () => {
  const series = { when: 'any actor sends tell vote', skip: 3, times: 40 };
  const steps = [
    { ...series, delay: 'that request', by: '10ms' },
    { ...series, kill: 'that member', for: '10ms' },
  ];
  let runs = 0;
  const fails = (tried): boolean => {
    runs += 1;
    return tried.filter(({ skip, times }) => skip <= 30 && skip + times > 30).length === 2;
  };
  expect(await reduce(steps, fails)).toEqual(steps.map((step) => ({ ...step, skip: 30, times: 1 })));
  expect(runs).toBeLessThan(20);
});

test('a request of a client does not overtake a delayed one to the same server', () => {
  let nowMs = 0;
  const links = new ClientLinks({ monotonicMs: () => nowMs, after: () => () => {} });
  const fault = () => 100;
  links.begin(fault);
  links.delayMs('a', true);
  links.end(fault);
  nowMs = 30;
  expect(links.delayMs('a', true)).toBeGreaterThan(70);
  expect([links.delayMs('b', true), links.delayMs('a', false)]).toEqual([0, 0]);
  nowMs = 101;
  expect(links.delayMs('a', true)).toBe(0);
});

test('the CLI can keep the whole cluster', () => {
  const invocation = parseCommandLine(['lab', 'fuzz', 'a.mjs', '--whole-cluster'], '1.0.0');
  expect(invocation).toMatchObject({ request: { wholeCluster: true } });
});
