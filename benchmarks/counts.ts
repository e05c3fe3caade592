/**
 * Counts the work of a simulated cluster: the same numbers on every machine. Fails if a count is more than a tenth above
 * its budget in budget.json. `npm run bench -- counts`. If the additional work is intended, change the budget.
 */
import { readFileSync } from 'node:fs';
import { Cluster } from '../src/index.ts';
import type { Figure } from './statistics.ts';

const toleratedGrowth = 1.1;
const budgetFile = 'benchmarks/budget.json';
const idleSeconds = 60;
const objects = 50;
const pods = 20;

export async function benchCounts(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 3, simulated: { seed: 1 } });
  let messages = 0;
  cluster.messages$.subscribe(() => {
    messages += 1;
  });
  const counted = async (work: () => Promise<unknown>): Promise<number> => {
    const before = messages;
    await work();
    return messages - before;
  };
  await cluster.sleep(10_000);
  const idle = (await counted(() => cluster.sleep(idleSeconds * 1_000))) / idleSeconds;
  /** Returns the messages for one of `count` pieces of work, without those of an idle cluster. */
  const each = async (count: number, work: () => Promise<unknown>): Promise<number> => {
    const beganMs = cluster.nowMs();
    const all = await counted(work);
    return (all - (idle * (cluster.nowMs() - beganMs)) / 1_000) / count;
  };
  const create = await each(objects, async () => {
    for (let index = 0; index < objects; index += 1)
      await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: `object-${index}` } });
  });
  const pod = await each(pods, async () => {
    await cluster.apply(deployment);
    await cluster.waitFor('deployment/web', 'Available');
  });
  return checked([
    { name: 'messages between actors in an idle second', value: idle, unit: '' },
    { name: 'messages for a created ConfigMap', value: create, unit: '' },
    { name: 'messages for a pod of a Deployment', value: pod, unit: '' },
    { name: "code that `import 'threemaster'` loads", value: loadedBytes('index.js') / 1_000, unit: 'KB' },
  ]);
}

/** Returns the size of a file in dist/ and of all files that it imports at once. */
function loadedBytes(file: string, seen = new Set<string>()): number {
  if (seen.has(file)) return 0;
  seen.add(file);
  const text = readFileSync(`dist/${file}`, 'utf8');
  const imported = [...text.matchAll(/\b(?:from|import)\s*"\.\/([^"]+)"/g)].map(([, name = '']) => name);
  return imported.reduce((sum, name) => sum + loadedBytes(name, seen), text.length);
}

function checked(figures: readonly Figure[]): Figure[] {
  const budget = JSON.parse(readFileSync(budgetFile, 'utf8')) as Readonly<Record<string, number>>;
  const noted = figures.map((figure) => ({ ...figure, note: `budget ${budget[figure.name]}` }));
  const over = noted.filter(({ name, value }) => !(value <= (budget[name] ?? 0) * toleratedGrowth));
  if (over.length === 0) return noted;
  const lines = over.map(({ name, value, note }) => `${name}: ${value.toFixed(1)} (${note})`);
  throw new Error(`more than a tenth above ${budgetFile}:\n${lines.join('\n')}`);
}

const labels = { app: 'web' };
const deployment = JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web' },
  spec: {
    replicas: pods,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } },
  },
});
