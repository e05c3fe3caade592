/** The crashes that the search draws for a service with a volume. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { withoutFaults } from '../../../src/lab/engine/core/trial.ts';
import { planText } from '../../../src/lab/fuzz/core/plan-text.ts';
import { generatorOf } from '../../../src/lab/fuzz/setups.ts';

const when = 'any pod sends write /data/state';
const services = {
  pods: [{ name: 'pod/app', node: 'worker-a' }],
  clients: [],
  requests: [{ when, count: 5, isFileOperation: true, receivers: ['pod/app'] }],
  usesApi: false,
  etcdMasters: [],
  leaseMs: 0,
};

function plansOf(options: object): string {
  const labTest = { runtime: 'worker', workloads: [{ run() {} }], ...options };
  const generator = generatorOf(labTest as never, { module: null, options: {} }, new Random(1));
  const plans = Array.from({ length: 100 }, () => {
    const trial = generator.next();
    generator.learn(trial, { services, actors: [] } as never);
    return planText(trial as never);
  });
  return plans.join('\n');
}

test('a write is held while its pod or its node is killed', () => {
  const plans = plansOf({});
  for (const target of ['pod/app', 'worker-a'])
    expect(plans).toMatch(new RegExp(`delay that request .* when ${when}.*kill ${target} .* after ${when}`));
});

test('without power failures, only processes are killed', () => {
  const plans = plansOf({ excludeFaults: ['powerFailure'] });
  expect(plans).toContain('kill pod/app');
  expect(plans).not.toContain('kill worker-a');
  const ofNodes = ['node-0', 'random node', 'every node with zone=a', 'worker-a/runtime', '50% of nodes/runtime'];
  const steps = [...ofNodes, 'pod/node-0', 'every node/kubelet'].map((kill) => ({ kill, for: '1s' }));
  expect(withoutFaults({ steps }, ['powerFailure'], ['worker-a']).steps).toEqual(steps.slice(-2));
});
