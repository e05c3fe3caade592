/** Each change of the public names shows in a diff, and each public call has a tested deadline. */

import { describe, expect, test } from 'vitest';
import { asynchronousCalls, publicSurface, recordedSurface } from '../../scripts/public-surface.ts';
import { exemptions, rows, rowsOnThreads } from '../support/cases/deadlines/calls.ts';
import { has } from '../support/needs.ts';
import { rule } from './rule.ts';

describe.runIf(has('compilerApi'))('the public surface', () => {
  test('public-surface.txt has the current names; otherwise run npm run docs', () => {
    expect(publicSurface()).toEqual(recordedSurface());
  });

  rule('each call that returns a Promise has a row in test/support/cases/deadlines/calls.ts', {
    inputs: asynchronousCalls,
    problems(call) {
      const isExempt = Object.values(exemptions).some((pattern) => pattern.test(call));
      return isExempt || call in rows || call in rowsOnThreads ? [] : [call];
    },
    bad: ['Cluster.waitForSomethingNew'],
  });
});
