/** How the search names the requests of the user's code, learns who holds what, and takes turns among its tactics. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { parseCommandLine } from '../../../src/cli/core/command-line.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { nameOfRequest } from '../../../src/cluster/faults/core/requests.ts';
import { Holdings } from '../../../src/lab/fuzz/core/holdings.ts';
import { tactics } from '../../../src/lab/fuzz/core/tactics.ts';
import { generatorOf } from '../../../src/lab/fuzz/setups.ts';
import { ClientLinks } from '../../../src/runtime/fabric/client-links.ts';

const sent = { sender: 'client-0', receiver: 'master-0/store', previous: '', skip: 1, atMs: 100, replyMs: 2 };
const nextWrite = { name: 'put count', afterMs: 5 };
const requests = [
  { ...sent, name: 'get count', nextWrite, ttlMs: 1_000 },
  { ...sent, name: 'renew lease', nextWrite: null, ttlMs: 1_000 },
  { ...sent, name: 'put count', nextWrite: null, ttlMs: 1_000 },
  { ...sent, name: 'watch count', nextWrite: null, ttlMs: 0, replyMs: 0 },
  { ...sent, name: 'ask add', sender: 'actor a', receiver: 'actor b', nextWrite, ttlMs: 0 },
  { ...sent, name: 'get count', nextWrite, ttlMs: 0 },
  { ...sent, name: 'put count', sender: 'actor a', nextWrite: null, ttlMs: 0 },
];

test.each([
  [{ type: 'range', query: { range: { start: 'order/a1-7f/items' } } }, 'get order/*/items'],
  [{ transaction: { success: [{ type: 'range' }], failure: [{ type: 'put', key: 'seat/7' }] } }, 'put seat/*'],
  [{ verb: 'update', resource: 'pods', name: 'web-0', subresource: 'status' }, 'update pods/web-*/status'],
  [{ type: 'status' }, null],
])('%j is named %s', (request, name) => {
  expect(nameOfRequest({ request })).toBe(name);
});

test.each(tactics)('the tactic $name gives valid plans', ({ fits, steps }) => {
  const random = new Random(1);
  const fitting = requests.filter(fits);
  expect(fitting).not.toEqual([]);
  for (const request of fitting)
    for (let draw = 0; draw < 20; draw += 1)
      parseFaultPlan({ steps: steps({ request, rivals: ['client-1', 'actor c'], runMs: 5_000, tries: draw, random }) });
});

test('skip needs a trigger', () => {
  expect(() => parseFaultPlan({ steps: [{ skip: 1, compact: 'history' }] })).toThrow('the trigger that skip refers to');
});

test('the last writer of a Lease object holds it for its duration', () => {
  const holdings = new Holdings();
  const lease = { spec: { holderIdentity: 'x', leaseDurationSeconds: 15 } };
  const reply = { status: 200, bytes: new TextEncoder().encode(JSON.stringify(lease)) };
  const update = { verb: 'update', resource: 'leases', namespace: 'default', name: 'leader' };
  for (const sender of ['client-0', 'client-1']) holdings.apiReplied(sender, update, reply, 0);
  holdings.apiReplied('client-0', update, { ...reply, status: 409 }, 0);
  expect([holdings.ttlMs('client-0', 1), holdings.ttlMs('client-1', 1)]).toEqual([0, 15_000]);
  expect(holdings.ttlMs('client-1', 15_001)).toBe(0);
});

test('a request that appears only after a fault gets a second fault', () => {
  const generator = generatorOf({ workloads: [() => {}] }, { module: null, options: {} }, new Random(1));
  const recovery = { ...requests[2], name: 'delete journal' };
  const plans = Array.from({ length: 25 }, () => {
    const trial = generator.next();
    const isPaused = trial.steps.some((step) => step.when?.includes('put count') && 'pause' in step);
    const userRequests = isPaused ? [requests[2], recovery] : [requests[2]];
    const feedback = { messages: 1, injectionPoints: [], clients: [], actors: [], newPoints: 0, hasFailed: false };
    generator.learn(trial, { ...feedback, userRequests });
    return trial.steps.map(({ when }) => when).join();
  });
  expect(plans).toContainEqual(expect.stringMatching(/put count.*delete journal/));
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
