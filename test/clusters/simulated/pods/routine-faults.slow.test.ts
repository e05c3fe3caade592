/** A search begins with what production does to each workload every day, also to those that have no traffic. */
import { expect, test } from 'vitest';
import { fuzz } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { server, service, whenListening } from './services.ts';

const podSpec = (name: string) => ({ containers: [{ name, image: name }] });

function controller(kind: string, name: string, more: object = {}): object {
  const template = { metadata: { labels: { name } }, spec: podSpec(name) };
  const spec = { selector: { matchLabels: { name } }, template, ...more };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec };
}

const silent = ['mailer', 'indexer', 'agent', 'cleaner'];
const manifests = [
  service('shop')[0],
  controller('Deployment', 'shop', {
    template: {
      metadata: { labels: { name: 'shop' } },
      spec: { containers: [{ name: 'shop', image: 'shop', ...whenListening }] },
    },
  }),
  controller('Deployment', 'mailer', { replicas: 3 }),
  controller('StatefulSet', 'indexer', { replicas: 2 }),
  controller('DaemonSet', 'agent'),
  { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'cleaner' }, spec: podSpec('cleaner') },
];
/** One run without faults, three for each of the four controllers, and two for the bare pod. */
const runs = 15;

/** The workload `broken` has a bug in its handler of SIGTERM. */
function search(broken?: string) {
  const worker = (name: string): string => `setInterval(() => {}, 1000);
    process.on('SIGTERM', () => ${name === broken ? 'queue.close()' : 'process.exit()'});`;
  const folder = temporaryProject({
    ...Object.fromEntries(silent.map((name) => [`${name}.mjs`, worker(name)])),
    'shop.mjs': server('', `process.on('SIGTERM', () => setTimeout(() => process.exit(), 2000))`),
    'test.mjs': `const names = ${JSON.stringify(['shop', ...silent])};
      export default {
        nodes: 2, runtime: 'worker', seconds: 3, log() {},
        images: Object.fromEntries(names.map((name) => [name, new URL(name + '.mjs', import.meta.url)])),
        async setup(cluster) {
          await cluster.apply(${JSON.stringify(manifests)});
          await cluster.settled();
          await cluster.sleep(1000);
        },
        workloads: ['stock', 'cart', 'orders'].map((name) => ({
          name, rate: 3, run: async () => (await fetch('http://shop/' + name)).text(),
        })),
      };`,
  });
  return fuzz(`${folder}/test.mjs`, { runs, threads: 1, failuresMax: 1, folder });
}

test('the first runs delete, kill and roll out each workload', async () => {
  const { failures, singleFaults = [], text } = await search();
  expect(failures, text).toEqual([]);
  const tried = singleFaults.filter((each) => each.runs > 0).map(({ fault, place }) => `${fault} ${place}`);
  const firstPods = ['agent-* #1', 'cleaner', 'indexer-0', 'mailer-* #1', 'shop-*'];
  expect(tried.toSorted()).toEqual([
    ...firstPods.map((pod) => `delete pod/${pod}`),
    ...firstPods.map((pod) => `kill pod/${pod}`),
    ...['agent', 'indexer', 'mailer', 'shop'].map((name) => `rollout pod/${name}-*`),
  ]);
}, 120_000);

test.each(silent)(
  'a bug at SIGTERM in %s is found by the first deletions',
  async (name) => {
    const { failures, text } = await search(name);
    expect(failures[0]?.error, text).toContain('queue is not defined');
    expect(failures[0]?.firstRun).toBeLessThanOrEqual(6);
    expect(text).toContain(`Single faults that broke the test:\n  delete: pod/${name}`);
  },
  120_000,
);

test('a failure without any fault ends the search', async () => {
  const folder = temporaryProject({
    'test.mjs': `export default { kubernetes: false, seconds: 1, workloads: [{ run() { throw new Error('wrong'); }, rate: 5 }] };`,
  });
  expect(await fuzz(`${folder}/test.mjs`, { runs: 20, threads: 1, folder })).toMatchObject({
    runs: 1,
    failures: [{ placed: null }],
  });
});
