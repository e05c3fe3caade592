/** A search aims at the marks that it has not reached. */
import { expect, test } from 'vitest';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { markNames } from '../../../src/base/marks.ts';
import { Random } from '../../../src/base/random.ts';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { markPlans } from '../../../src/lab/fuzz/core/mark-plans.ts';
import { marksIn, Steering } from '../../../src/lab/fuzz/core/steering.ts';

const part = ['store', 'apiserver', 'controllers', 'scheduler'];
const names = {
  master: ['master-0', 'master-1'],
  node: ['node-0', 'node-1'],
  part,
  client: [],
  actor: [],
  controller: [],
  child: [],
};

test('each mark has a valid plan, and is in the manual', () => {
  const steering = new Steering(new Random(1));
  for (const mark of markNames) {
    const steps = markPlans[mark]({ at: () => '1s', node: 'node-0', random: new Random(1) });
    expect(() => parseFaultPlan({ steps: [...steps, steering.interrupt([mark])] })).not.toThrow();
    expect(repositoryText('docs/reference/faults.md')).toContain(`\`${mark}\``);
  }
});

test('the next run aims at the mark that no run has reached', () => {
  const steering = new Steering(new Random(1));
  steering.learn(markNames.filter((mark) => mark !== 'nodeTainted'));
  expect(steering.aim(names, 5)[0]).toMatchObject({ until: 'nodeTainted' });
});

test('each mark gets a fault before any gets a second one', () => {
  const steering = new Steering(new Random(1));
  expect(new Set(markNames.map(() => steering.interrupt(markNames).when))).toEqual(new Set(markNames));
});

test('a cluster has only the marks of its components', () => {
  expect(marksIn(names)).toEqual(markNames);
  expect(marksIn({ ...names, node: [] })).not.toContain('nodeLost');
  expect(marksIn({ ...names, master: ['master-0'] })).not.toContain('snapshotSent');
});
