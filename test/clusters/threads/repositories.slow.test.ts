/** A repository runs on threads as its Dockerfile and its scripts say. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { stress } from '../../../src/lab.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { checkRepositories } from '../../support/cases/repository-cases.ts';
import { baseImages, imagesOf, outcomeInPod } from '../../support/cases/signal-cases.ts';
import { deploy, server } from '../simulated/pods/services.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker' } as const;

test('repositories run', () => checkRepositories({}), 120_000);

test.each([
  ['worker', 'ended'],
  ['simulated', 'handled'],
] as const)(
  'with the profile fast and the runtime %s, the stop signal for a worker behind a shell is %s',
  async (runtime, outcome) => {
    const { files, imagesIn } = imagesOf(baseImages.dash, [{ command: ['npm', 'start'] }]);
    await using cluster = await Cluster.start({ ...options, runtime, images: imagesIn(temporaryProject(files)) });
    expect(await outcomeInPod(cluster, 'case-0', {}, { runtimeClassName: 'worker' })).toBe(outcome);
  },
);

test('a pause reaches the children of a shell, and their exceptions reach the verdict', async () => {
  const folder = temporaryProject({
    'package.json': '{}',
    'server.js': server("if (request.url === '/boom') throw new TypeError('planted')"),
  });
  let host = '';
  async function setup(cluster: Cluster): Promise<void> {
    await deploy(cluster, 'web');
    host = `http://${(await cluster.api.get('service/web')).spec.clusterIP}`;
    await cluster.pause('pod/web');
    await expect(fetch(host, { signal: AbortSignal.timeout(300) })).rejects.toThrow(/timeout/);
    await cluster.resume('pod/web');
  }
  const run = () => fetch(`${host}/boom`);
  const { text } = await stress({
    ...options,
    images: { web: folder },
    seconds: 1,
    setup,
    workloads: [{ run, rate: 2 }],
    settleMs: 0,
  });
  expect(text).toMatch(/VIOLATED.*TypeError: planted/s);
}, 120_000);

test('the verdict lists the obstacles, and warns of a Dockerfile', async () => {
  const folder = temporaryProject({ Dockerfile: 'FROM node\nCOPY . .\nCMD node web.mjs', 'web.mjs': server() });
  const containers = [
    { name: 'web', image: 'web' },
    { name: 'other', image: 'unmapped' },
  ];
  const setup = (cluster: Cluster) =>
    cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec: { containers } });
  const verdict = await stress({
    ...options,
    images: { web: join(folder, 'web.mjs') },
    setup,
    workloads: [{ run() {} }],
  });
  expect(verdict).toMatchObject({
    outcome: 'unknown',
    warning: expect.stringContaining('Dockerfile would start it differently'),
  });
  expect(verdict.text).toContain('has no image "unmapped"');
});

test.each([
  ['getopts a name || exit 1', [], 'unknown'],
  ['ulimit -n 4096', [], 'unknown'],
  ['ulimit -n 4096', ['entry.sh:4'], 'ok'],
])('the obstacle %j in a script, with accept %j, gives the outcome %s', async (line, accept, outcome) => {
  // The line depends on a file that the script makes, so the dry run does not reach it.
  const script = `node server.js &\nsleep 1\nif touch made && [ -f made ]; then\n${line}\nfi\nwait\n`;
  const Dockerfile = 'FROM node:26\nWORKDIR /app\nCOPY . .\nCMD ["sh", "entry.sh"]';
  const images = {
    web: temporaryProject({ 'package.json': '{}', 'server.js': server(), 'entry.sh': script, Dockerfile }),
  };
  const setup = (cluster: Cluster) => deploy(cluster, 'web');
  const check = (cluster: Cluster) => cluster.api.get('pod/web');
  const verdict = await stress({
    ...options,
    images,
    accept,
    seconds: 4,
    setup,
    check,
  });
  expect([verdict.outcome, verdict.text.includes('entry.sh, line 4') || accept.length > 0], verdict.text).toEqual([
    outcome,
    true,
  ]);
});
