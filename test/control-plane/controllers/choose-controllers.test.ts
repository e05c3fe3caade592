import { expect, test } from 'vitest';
import { chooseControllers, defaultControllers } from '../../../src/control-plane/controllers/choose-controllers.ts';
import { controllerNames } from '../../../src/control-plane/controllers/names.ts';

const without = (...names: string[]): string[] => controllerNames.filter((name) => !names.includes(name));

test.each<[asked: readonly string[], chosen: readonly string[]]>([
  [defaultControllers, controllerNames],
  [[], []],
  [['job-controller'], ['job-controller']],
  [
    ['job-controller', 'replicaset-controller'],
    ['replicaset-controller', 'job-controller'],
  ],
  [['*', '-job-controller'], without('job-controller')],
  [['-job-controller', '*'], without('job-controller')],
  [['-job-controller', 'job-controller'], []],
  [['job-controller', '-job-controller'], ['job-controller']],
  [['garbage-collector-controller'], ['garbage-collector']],
  [['*', '-endpoints-controller'], without('endpoint-controller')],
])('%j', (asked, chosen) => {
  expect(chooseControllers(asked)).toEqual(chosen);
});

test.each(['jobs', '-jobs', '', '-', '-*', '**'])('%j is rejected with a list of the controllers', (selector) => {
  const problem = chooseControllers(['*', selector]);
  expect(problem).toContain(`not ${JSON.stringify(selector)}; the controllers are replicaset-controller, `);
});
