/** The examples of docs/reference/faults.md have the effects that the page describes. */

import { expect, test } from 'vitest';
import { repositoryText } from '../../../../scripts/repository-text.ts';
import { Cluster, type FaultPlan } from '../../../../src/index.ts';

const page = repositoryText('docs/reference/faults.md');

function exampleIn(language: string, containing = ''): string {
  const text = Array.from(
    page.matchAll(new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``, 'g')),
    ([, block]) => block,
  ).find((block) => block.includes(containing));
  if (text === undefined) throw new Error(`no example in ${language}`);
  return text;
}

const literal = /cluster\.faults\.run\((\{[^]*\})\);/.exec(exampleIn('ts'))?.[1] ?? '';

test.each<readonly [language: string, plan: FaultPlan | string, faultsMin: number]>([
  ['TypeScript', new Function(`return ${literal}`)() as FaultPlan, 5],
  ['YAML', exampleIn('yaml', 'storm'), 5],
  ['YAML about single actors', exampleIn('yaml', 'deployment-controller'), 2],
])('the example in %s runs and injects all its faults', async (_language, plan, faultsMin) => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 3 });
  const { faults } = await cluster.faults.run(plan);
  expect(faults.length).toBeGreaterThanOrEqual(faultsMin);
  expect(faults.filter(({ prevented }) => prevented !== null)).toEqual([]);
  await cluster.ready();
});
