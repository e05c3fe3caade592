import { expect, test } from 'vitest';
import { stressPage } from '../../../src/lab/reports/core/stress-page.ts';
import { bareVerdict, findingOf, notApplied, unknownFinding } from '../../../src/lab/stress/core/verdict.ts';
import { blocksOf } from '../../support/report-pages.ts';

test('a page lists violations first, and exemptions with their check', () => {
  const results = [
    findingOf('web', 'it replies', []),
    notApplied('web', 'it replies', 'a kill', 4),
    notApplied('web', 'it recovers', 'it needs a node'),
    unknownFinding('keys', 'it was tested', 'no success'),
    findingOf('cluster', 'one seat', [...'abcdefg']),
  ];
  const page = stressPage({ ...bareVerdict(results, 1, 0), warning: 'a real timer' }, []);
  expect(page.warnings).toEqual(['a real timer']);
  expect(blocksOf(page, 'checks')[0].checks.map(Object.values)).toEqual([
    ['violated', 'cluster', 'one seat', [...'abcde', 'and 2 more']],
    ['undecided', 'keys', 'it was tested', ['no success']],
    ['skipped', 'web', 'it recovers', ['it needs a node']],
    ['holds', 'web', 'it replies', ['4 cases exempted: a kill']],
  ]);
});
