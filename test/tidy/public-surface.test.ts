/** Programs that were written against a release keep working. */

import { describe } from 'vitest';
import { publicSurface, recordedSurface } from '../../scripts/public-surface.ts';
import { has } from '../needs.ts';
import { rule } from './rule.ts';

let present: ReadonlySet<string> | undefined;

describe.runIf(has('compilerApi'))('the public surface', () => {
  rule('no export, member, command, flag or variable has disappeared', {
    inputs: recordedSurface,
    faults(line) {
      present ??= new Set(publicSurface('reachable'));
      return present.has(line) ? [] : [line];
    },
    bad: ['type threemaster FaultPlans.isGone'],
  });
});
