/** The fault plans of earlier releases have the same steps and times as in their own release. */
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { parseFaultPlan } from '../../../src/cluster/faults/core/parse-plan.ts';
import { releases, savedContents, savedFile } from '../../support/fixtures/saved-files/saved-files.ts';

test.for(releases)('the fault plans of %s are read completely', (release) => {
  const plans = parseAllDocuments(savedFile(release, 'plans.yaml').toString()).map((document) => {
    const { seed, maxWaitMs, steps } = parseFaultPlan(document.toJS());
    const texts = steps.map((step) =>
      [step.fault, step.atMs, step.times, step.everyMs, step.withinMs, step.forMs].join(),
    );
    return { seed, maxWaitMs, steps: texts };
  });
  expect(plans).toEqual(savedContents(release).plans);
});
