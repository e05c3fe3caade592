/** Programs that were written against a release keep working. */

import { describe } from 'vitest';
import { asynchronousCalls, publicSurface, recordedSurface } from '../../scripts/public-surface.ts';
import { exemptions, rows, rowsOnThreads } from '../support/cases/deadlines/calls.ts';
import { has } from '../support/needs.ts';
import { rule } from './rule.ts';

let present: ReadonlySet<string> | undefined;

describe.runIf(has('compilerApi'))('the public surface', () => {
  rule('no export, member, command, flag or variable has disappeared', {
    inputs: recordedSurface,
    problems(line) {
      present ??= new Set(publicSurface('reachable'));
      return present.has(line) ? [] : [line];
    },
    bad: ['type threemaster FaultPlans.isGone'],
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
