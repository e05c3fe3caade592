/** The manual names each difference that the comparison with kube-apiserver accepts, with the same reason. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { listedDifferences } from '../differential/listed.ts';

test('docs/deviations.md agrees with the listed differences', () => {
  const page = readFileSync('docs/deviations.md', 'utf8');
  const section = page.slice(page.lastIndexOf('_Different_')).replace(/\s+/g, ' ').trim();
  const bullets = listedDifferences.map(({ title, reason }) => `**${title}.** ${reason}`);
  expect(section.split(' - ').slice(1).sort()).toEqual(bullets.sort());
});
