/**
 * Measures the cost of many custom kinds: 200 CustomResourceDefinitions of the usual size of operators, with 10,000
 * objects, compared with a cluster without any. `npm run bench -- definitions`. One process fills a cluster, and
 * another one opens its data directory and measures.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Cluster } from '../src/index.ts';
import { type Figure, processorMsOf } from './statistics.ts';

const definitions = 200;
const objects = 10_000;

const program = `
import { Cluster } from './index.js';
const [task, dataDirectory] = process.argv.slice(2);
const [definitions, objects] = process.argv.slice(4).map(Number);
const median = (values) => values.sort((left, right) => left - right)[values.length >> 1];
const timed = async (run) => {
  const samples = [];
  for (let round = 0; round < 100; round += 1) {
    const startedMs = performance.now();
    await run(round);
    samples.push(performance.now() - startedMs);
  }
  return median(samples);
};
// The definitions of operators have about 80 KB each, mostly descriptions.
const field = { type: 'string', description: 'What this field of the resource is for, and what happens if it is not given. '.repeat(2) };
const properties = Object.fromEntries(Array.from({ length: 400 }, (_, index) => ['field' + index, field]));
const definition = (index) => ({
  apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: 'things.g' + index + '.example.com' },
  spec: {
    group: 'g' + index + '.example.com', scope: 'Namespaced', names: { plural: 'things', singular: 'thing', kind: 'Thing' + index },
    versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object', properties: { spec: { type: 'object', properties } } } } }],
  },
});
const thing = (index, payload) => ({
  apiVersion: 'g' + (index % definitions) + '.example.com/v1', kind: 'Thing' + (index % definitions),
  metadata: { name: 'thing-' + index, namespace: 'default' }, spec: { field1: payload },
});
const map = (payload) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'measured', namespace: 'default' }, data: { payload } });

if (task === 'fill') await fill();
else await measure();
process.exit(0);

async function fill() {
  const cluster = await Cluster.start({ masters: 1, nodes: 0, dataDirectory });
  for (let index = 0; index < definitions; index += 1) await cluster.api.create(definition(index));
  if (definitions > 0) await cluster.waitFor('crd/things.g' + (definitions - 1) + '.example.com', 'Established');
  for (let done = 0; done < objects; done += 50) {
    await Promise.all(Array.from({ length: 50 }, (_, index) => cluster.api.create(thing(done + index, 'x'.repeat(500)))));
  }
  await cluster.stop();
}

async function measure() {
  const startedMs = performance.now();
  const cluster = await Cluster.start({ dataDirectory });
  const startMs = performance.now() - startedMs;
  await cluster.sleep(3000);
  const rssMb = process.memoryUsage().rss / 1024 / 1024;
  const applyMs = await timed((round) => cluster.apply(JSON.stringify(map('x' + round))));
  const getMs = await timed(() => cluster.api.get('configmap/measured'));
  const customApplyMs = definitions === 0 ? 0 : await timed((round) => cluster.apply(JSON.stringify(thing(1, 'y' + round))));
  process.stdout.write(JSON.stringify({ startMs, rssMb, applyMs, getMs, customApplyMs }));
}
`;

interface Measured {
  readonly startMs: number;
  readonly rssMb: number;
  readonly applyMs: number;
  readonly getMs: number;
  readonly customApplyMs: number;
}

function measure(definitionCount: number, objectCount: number): Measured {
  const file = join('dist', 'measure-definitions.mjs');
  writeFileSync(file, program);
  const folder = mkdtempSync(join(tmpdir(), 'bench-definitions-'));
  try {
    const run = (task: string): string => {
      const args = [file, task, join(folder, 'data'), String(definitionCount), String(objectCount)];
      return execFileSync(process.execPath, args, { encoding: 'utf8' });
    };
    run('fill');
    return JSON.parse(run('measure')) as Measured;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

export async function benchDefinitions(): Promise<Figure[]> {
  const without = measure(0, 0);
  const full = measure(definitions, objects);
  const note = `with ${definitions} definitions and ${objects} custom resources`;
  return [
    { name: 'start from a data directory, empty', value: without.startMs, unit: 'ms' },
    { name: 'start from a data directory, full', value: full.startMs, unit: 'ms', note },
    { name: 'process, empty', value: without.rssMb, unit: 'MB' },
    { name: 'process, full', value: full.rssMb, unit: 'MB', note },
    { name: 'get of a ConfigMap, empty', value: without.getMs, unit: 'ms' },
    { name: 'get of a ConfigMap, full', value: full.getMs, unit: 'ms' },
    { name: 'apply of a ConfigMap, empty', value: without.applyMs, unit: 'ms' },
    { name: 'apply of a ConfigMap, full', value: full.applyMs, unit: 'ms' },
    { name: 'apply of a custom resource', value: full.customApplyMs, unit: 'ms' },
  ];
}

/** Measures the CPU time of a CRD, and of a custom object with an owner, with few CRDs and with 500. */
export async function benchDefinitionCount(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
  const { metadata: owner } = await cluster.api.get('namespace/default');
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name: 'default', uid: owner.uid ?? '' }];
  const schema = { openAPIV3Schema: { type: 'object' } };
  const made = { definitions: 0, objects: 0 };
  const groupOf = (index: number): string => `team${index % 20}.example.com`;
  const define = (index: number): Promise<unknown> =>
    cluster.api.create({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `part${index}s.${groupOf(index)}` },
      spec: {
        group: groupOf(index),
        scope: 'Namespaced',
        names: { plural: `part${index}s`, kind: `Part${index}` },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    });
  const create = (index: number): Promise<unknown> => {
    const kind = index % made.definitions;
    const metadata = { name: `object-${index}`, ownerReferences };
    return cluster.api.create({ apiVersion: `${groupOf(kind)}/v1`, kind: `Part${kind}`, metadata });
  };
  const add = async (what: keyof typeof made, count: number): Promise<Figure> => {
    const name = `${what === 'objects' ? 'an object' : 'a CRD'} beside ${made.definitions} CRDs`;
    const totalMs = await processorMsOf(async () => {
      for (const end = made[what] + count; made[what] < end; made[what] += 1) {
        await (what === 'objects' ? create : define)(made[what]);
      }
      await cluster.sleep(500);
    });
    return { name, value: totalMs / count, unit: 'ms' };
  };
  await add('definitions', 30);
  await add('objects', 2_000);
  const few = [await add('definitions', 30), await add('objects', 2_000)];
  await add('definitions', 440);
  await add('objects', 1_000);
  return [...few, await add('definitions', 30), await add('objects', 2_000)];
}
