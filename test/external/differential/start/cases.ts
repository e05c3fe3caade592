/** Cases for what a new server has: discovery documents and initial objects. Writes are dry runs. */
import type { Random } from '../../../../src/base/random.ts';
import type { Area } from '../areas.ts';
import { readApi } from '../built-in/schemas.ts';
import { type Case, namespace, patchTypes, type Request, type Tree } from '../request.ts';
import type { Server } from '../server.ts';

const aggregated = { Accept: 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList' };
const table = { Accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };
const dryRun = { dryRun: 'All' };

export const start: Area = {
  name: 'start',
  weight: 1,
  async prepare(real, only) {
    const { resources } = await readApi(real);
    const roots = [...new Set(resources.map(({ root }) => root))];
    const documents: readonly Request[] = [
      ...['/api', '/apis'].map((path) => ({ method: 'GET', path, headers: aggregated }) as const),
      ...['/apis', ...roots, ...roots.map((root) => root.replace(/\/[^/]+$/, ''))].map(get),
    ];
    const lists = resources.filter(({ name, verbs }) => only.test(name) && verbs.includes('watch'));
    const objects = await Promise.all(lists.map(({ root, name }) => initialObjects(real, root, name)));
    const paths = objects.filter(({ length }) => length > 0);
    return (random) =>
      paths.length === 0 || random.chance(0.3) ? [random.pick(documents)] : about(random, random.pick(paths));
  },
};

function get(path: string): Request {
  return { method: 'GET', path };
}

/** Returns the paths of the objects of a resource. */
async function initialObjects(real: Server, root: string, resource: string): Promise<readonly string[]> {
  // The only Lease is the identity of the server, whose name depends on the host.
  if (resource === 'leases') return [];
  const { body } = await real.send(get(`${root}/${resource}`));
  return body.items
    .filter(({ metadata }: Tree) => metadata.name !== namespace)
    .map(({ metadata }: Tree) => {
      const place = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
      return `${root}${place}/${resource}/${metadata.name}`;
    });
}

function about(random: Random, paths: readonly string[]): Case {
  const path = random.pick(paths);
  const labels = { metadata: { labels: { app: 'web' } } };
  const write = random.pick<Request>([
    { method: 'PUT', path, query: dryRun, bodyFrom: path },
    { method: 'PUT', path, query: dryRun, bodyFrom: path, edits: [{ path: ['spec'] }] },
    { method: 'PATCH', path, query: dryRun, headers: { 'Content-Type': patchTypes.merge }, body: labels },
    { method: 'DELETE', path, query: dryRun },
  ]);
  return [get(path), { ...get(path), headers: table, query: { includeObject: 'None' } }, write];
}
