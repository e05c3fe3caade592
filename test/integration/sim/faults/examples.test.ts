/** The examples of docs/reference/faults.md have the effects that the page describes. */

import { expect, test } from 'vitest';
import { repositoryText } from '../../../../scripts/repository-text.ts';
import { Cluster, type FaultPlan } from '../../../../src/index.ts';

const page = repositoryText('docs/reference/faults.md');

function exampleIn(language: string): string {
  const text = new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(page)?.[1];
  if (text === undefined) throw new Error(`no example in ${language}`);
  return text;
}

const literal = /cluster\.faults\.run\((\{[^]*\})\);/.exec(exampleIn('ts'))?.[1] ?? '';

test.each<readonly [language: string, plan: FaultPlan | string]>([
  ['TypeScript', new Function(`return ${literal}`)() as FaultPlan],
  ['YAML', exampleIn('yaml')],
])('the example in %s runs, and all of it happens', async (_language, plan) => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 3, nodes: 3 });
  const { faults } = await cluster.faults.run(plan);
  expect(faults.length).toBeGreaterThan(4);
  expect(faults.filter(({ prevented }) => prevented !== null)).toEqual([]);
  await cluster.ready();
});
