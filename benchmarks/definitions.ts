/** Measures whether CRDs get more expensive as their number grows. `npm run bench -- definition-count`. */
import { Cluster } from '../src/index.ts';
import { type Figure, processorMsOf } from './statistics.ts';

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
