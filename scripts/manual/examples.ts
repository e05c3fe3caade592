/** Turns the `@example`s of public calls into a file for Vitest, in which each has a cluster of its own. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** These need other machines, or a program of the user. */
const notRun = /joinToken|\.\/manager/;
const slow = /\b(compare|measureFailover|sweep|score|shrink|stress|fuzz|fuzzTest|replay)\(/;
const needsThreads = /kubeconfigFor|pushImage|publish|dashboard|saveSnapshot/;

/** What an example takes for granted. */
const preparations: readonly (readonly [RegExp, string])[] = [
  [/deployment\/web|publish/, `await cluster.apply('web.yaml');`],
  [/namespace: 'shop'/, `await create('Namespace', 'shop'); await cluster.apply('web.yaml', { namespace: 'shop' });`],
  [/configmap\/lamp/, `await create('ConfigMap', 'lamp');`],
  [/pod\/a'/, `await create('Pod', 'a');`],
  [/pod\/web-0/, `await create('Pod', 'web-0', 'shop');`],
  [/podLog/, `await create('Pod', 'shop'); await cluster.waitFor('pod/shop', 'Ready');`],
  [
    /pod\/tools/,
    `const containers = [{ name: 'tools', image: 'busybox', command: ['sleep', '3600'] }];
    await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'tools' }, spec: { containers } });
    await cluster.waitFor('pod/tools', 'Ready');`,
  ],
  [/waitForNewLeader/, `await cluster.kill('master-0');`],
  [/promoteMaster/, 'await cluster.addMaster({ learner: true });'],
  [/cluster\.recover/, `await cluster.kill('master-0'); await cluster.kill('master-1');`],
  [/cluster\.actor/, `await cluster.spawn('counter', './counter.ts');`],
  [/pushImage/, `cpSync('node_modules/threemaster/examples/masters', 'web', { recursive: true });`],
  [
    /history\.jsonl/,
    `await stress(cluster, { workloads: ['registers'], seconds: 0.1, historyFile: 'history.jsonl' });`,
  ],
  [
    /recoverDataDirectory/,
    `await (await Cluster.start({ masters: 3, dataDirectory: 'data' })).stop();
    for (const lost of ['data/master-0', 'data/master-1']) rmSync(lost, { recursive: true });`,
  ],
  [
    /replay\(|shrink\(/,
    `const delay = { delay: 'every master', by: ['1ms', '20ms'], for: '2s' };
    const lostReply = { when: 'any client sends put seat/*', drop: 'that member', chance: 1, for: '1s' };
    const plan = { steps: [delay, lostReply] };
    const seed = 1;
    await stress({ module: 'seats.mjs', faults: plan, failureFile: 'failure.json', simulated: { seed } });`,
  ],
];

const head = `
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { KubeConfig } from '@kubernetes/client-node';
import { test } from 'vitest';
for (const entry of ['', '/lab', '/vitest']) Object.assign(globalThis, await import('threemaster' + entry));
const spec = { containers: [{ name: 'web', image: 'nginx' }] };
const creator = ({ api }) => (kind, name, namespace) =>
  api.create({ apiVersion: 'v1', kind, metadata: { name, namespace }, ...(kind === 'Pod' && { spec }) });`;

export function docExamples(): readonly string[] {
  return readdirSync('src', { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .flatMap((file) => [...readFileSync(join('src', file), 'utf8').matchAll(/@example((?:(?:\s+\*)? .*;)+)/g)])
    .map(([, lines = '']) => lines.replaceAll(/\s*\n\s*\*/g, '').trim());
}

/** Returns the tests of either the slow examples or the quick ones. */
export function examplesTest(isSlow: boolean): string {
  const chosen = docExamples().filter((code) => !notRun.test(code) && slow.test(code) === isSlow);
  return [head, ...chosen.map((code) => (/\wTest\(/.test(code) ? `{ ${code} }` : testOf(code)))].join('\n');
}

function testOf(code: string): string {
  const simulated = {
    masters: 3,
    nodes: 2,
    simulated: { seed: 1 },
    ...(/\.exec\(/.test(code) && { runtime: 'worker' }),
  };
  const options = needsThreads.test(code) ? { registry: true } : simulated;
  return `test(${JSON.stringify(code)}, { timeout: 0 }, async () => {
    const cluster = await Cluster.start(${JSON.stringify(options)});
    const create = creator(cluster);
    ${preparations.flatMap(([form, preparation]) => (form.test(code) ? [preparation] : [])).join('\n')}
    try { ${code} } finally { await cluster.stop(); }
  });`;
}
