/** A message that a fault has delayed beyond the end of the load still arrives before the last `check`. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Cluster } from '../../../../src/index.ts';
import { replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

const inbox = new URL('inbox-actor.ts', import.meta.url);
const bare = { kubernetes: false, masters: 1, seconds: 2, simulated: { seed: 1 } } as const;

/** Each fault hits the one tell from `a` to `b`, which is sent after half a second. */
const faultsOfTell = {
  request: (by: number) => ({ steps: [{ when: 'actor a sends tell note', delay: 'that request', by }] }),
  link: (by: number) => ({ steps: [{ delay: 'actor a', to: 'actor b', by, for: '1s' }] }),
  'pair of faults': (by: number) => ({ steps: [1, 2].flatMap(() => faultsOfTell.link(by / 2).steps) }),
  disturbance: (by: number) => disturbing({ from: 'a', to: 'b', delayMinMs: by }),
  'disturbance that is never healed': (by: number) => (cluster: Cluster) =>
    cluster.disturb({ from: 'a', to: 'b', delayMinMs: by }),
  'disturbance with overlapping rules': (by: number) =>
    disturbing(
      { from: 'a', to: '*', except: ['main'], delayMinMs: by / 2 },
      { from: '*', to: 'b', except: ['main'], delayMinMs: by / 2 },
    ),
};

function disturbing(...rules) {
  return async (cluster: Cluster) => {
    await cluster.disturb(...rules);
    await cluster.sleep(1_000);
    await cluster.heal();
  };
}

function withOneTell(faults, allowed: readonly number[]) {
  let calls = 0;
  return stress({
    ...bare,
    faults,
    setup: (cluster) => Promise.all(['a', 'b'].map((name) => cluster.spawn(name, inbox))),
    workloads: [
      { clients: 1, rate: 10, run: ({ cluster }) => cluster.actor('a').ask(++calls === 6 ? 'send' : 'count', 'b') },
    ],
    check: async (cluster) => assert(allowed.includes(await cluster.actor('b').ask('count')), 'the tell has arrived'),
  });
}

describe.for(Object.entries(faultsOfTell))('a delay by a %s', ([, faultsOf]) => {
  test.for([4_000, 100_000])('shows the effect of a tell that is %i ms late', async (by) => {
    const { outcome, text } = await withOneTell(faultsOf(by), [0]);
    expect(outcome, text).toBe('violated');
    expect(text).toMatch(/the tell has arrived\s+The check had passed at an earlier call/);
  });

  test('lets a test pass that allows for the late tell', async () => {
    const { outcome, text } = await withOneTell(faultsOf(30_000), [0, 1]);
    expect(outcome, text).toBe('ok');
  });
});

test('a tell that is an hour late counts as lost', async () => {
  const { outcome, text } = await withOneTell(faultsOfTell.request(3_600_000), [0]);
  expect(outcome, text).toBe('ok');
});

// The load has 20 calls.
test.for([
  ['load', 6],
  ['recovery', 21],
])('a replay in which a tell of the %s is 30 s late shows its effect', async ([, call]) => {
  const folder = temporaryProject({
    'test.mjs': `import assert from 'node:assert/strict';
      let calls = 0;
      export default {
        setup: (cluster) => Promise.all(['a', 'b'].map((name) => cluster.spawn(name, new URL('${inbox}')))),
        workloads: [
          { clients: 1, rate: 10, run: ({ cluster }) => cluster.actor('a').ask(++calls === ${call} ? 'send' : 'count', 'b') },
        ],
        check: async (cluster) => assert.equal(await cluster.actor('b').ask('count'), 0, 'the tell has arrived'),
      };`,
  });
  const failureFile = join(folder, 'failure.json');
  await stress({ ...bare, module: join(folder, 'test.mjs'), failureFile });
  using run = await replay(failureFile);
  const tell = run.before(run.violation).messages.find(({ type }) => type === 'tell note');
  const { verdict } = await run.change({ late: tell.number, byMs: 30_000 });
  expect(verdict.text).toMatch(/^VIOLATED.*the tell has arrived[^]*The check had passed at an earlier call/);
});

const slowClient = { at: '450ms', delay: 'client-0', by: '4s', for: '100ms' };

test.for([
  ['that request', [{ when: 'any client sends put late', delay: 'that request', by: '10s' }]],
  ['its client', [slowClient]],
  ['two faults of its client', [slowClient, slowClient]],
])('a write that has timed out is found if it arrives later, after a delay of %s', async ([, steps]) => {
  let calls = 0;
  const run = ({ cluster }) => cluster.store.put(++calls === 6 ? 'late' : 'other', 'x', { timeoutMs: 300 });
  const { outcome, text } = await stress({
    ...bare,
    faults: { steps },
    workloads: [{ clients: 1, rate: 10, run }],
    check: async ({ store }) => assert.equal(await store.get('late'), undefined, 'the write has arrived'),
  });
  expect(outcome, text).toBe('violated');
  expect(text).toContain('the write has arrived');
});

test('a late watch event arrives before the last check', async () => {
  let isSeen = false;
  let calls = 0;
  const marker = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'marker' } };
  const { outcome, text } = await stress({
    ...bare,
    kubernetes: true,
    nodes: 0,
    controllers: [],
    faults: { steps: [{ delayWatches: 'every master', by: '8s', for: '1s' }] },
    setup: ({ api }) =>
      void api.watch$('configmaps').subscribe(({ object }) => (isSeen ||= object.metadata.name === 'marker')),
    workloads: [
      {
        clients: 1,
        rate: 10,
        run: ({ cluster: { api } }) => (++calls === 6 ? api.create(marker) : api.get('namespace/default')),
      },
    ],
    check: () => assert(!isSeen, 'the event has arrived'),
  });
  expect(outcome, text).toBe('violated');
  expect(text).toMatch(/the event has arrived\s+The check had passed at an earlier call/);
});
