/**
 * Cases for custom kinds. `definitions`: changed CustomResourceDefinitions in dry runs. `objects`: a definition, requests
 * for its objects, a stricter schema, and further requests.
 */
import type { Random } from '../../../../src/base/random.ts';
import type { Area } from '../areas.ts';
import { jsonPatch, mergePatch } from '../built-in/edits.ts';
import { choose } from '../built-in/options.ts';
import { watches } from '../built-in/watches.ts';
import { allPaths, type Case, type Edit, patchTypes, type Request, type Tree, valueAt } from '../request.ts';
import { startConversionWebhook } from './conversion-webhook.ts';
import { Definition, definitions } from './definition.ts';
import { definitionEdit } from './definition-edits.ts';

const table = 'application/json;as=Table;g=meta.k8s.io;v=v1';

export const customKinds: Area = {
  name: 'custom',
  weight: 1,
  async prepare(_real, only) {
    const webhook = await startConversionWebhook();
    const generators = Object.entries({ definitions: definitionCase, objects: objectCase });
    const chosen = generators.filter(([name]) => only.test(name));
    return (random) => (chosen.length === 0 ? [] : random.pick(chosen)[1](random, new Definition(random, webhook)));
  },
};

function definitionCase(random: Random, definition: Definition): Case {
  const body = definition.manifest('First', false);
  return Array.from({ length: 12 }, () => {
    const edits = Array.from({ length: random.pick([1, 1, 2]) }, () => definitionEdit(random, body));
    // The real server panics if a version has selectable fields and its schema cannot be read.
    const isRisky = edits.some(({ path }) => path.includes('schema') && path.at(-1) !== 'x-kubernetes-validations');
    const safety = isRisky
      ? definition.versions.map((_, index) => ({ path: ['spec', 'versions', index, 'selectableFields'] }))
      : [];
    return { method: 'POST', path: definitions, query: { dryRun: 'All' }, body, edits: [...edits, ...safety] };
  });
}

function objectCase(random: Random, definition: Definition): Case {
  const path = `${definitions}/${definition.name}`;
  const requests = (count: number): Request[] => Array.from({ length: count }, () => objectRequest(random, definition));
  const served = (edition: string): Request[] =>
    definition.versions.map((version) => ({
      method: 'GET',
      path: definition.collection(version),
      headers: { Accept: table },
      until: ({ body }) => body.columnDefinitions?.at(-1).name === edition,
    }));
  const isEstablished = ({ type, status }: Tree): boolean => type === 'Established' && status === 'True';
  const isLoose = random.chance(0.6);
  const first: Case = [
    { method: 'POST', path: definitions, body: definition.manifest('First', isLoose), isNeeded: true },
    {
      method: 'GET',
      path,
      until: ({ code, body }) => code !== 200 || body.status.conditions?.some(isEstablished) === true,
      isNeeded: true,
    },
    // The real server delays each POST by two seconds while a definition is new.
    patch(
      `${path}/status`,
      'json',
      [0, 1].map((index) => ({
        op: 'add',
        path: `/status/conditions/${index}/lastTransitionTime`,
        value: '2020-01-01T00:00:00Z',
      })),
    ),
    ...served('First'),
    ...['a', 'a', 'b'].map(
      (name): Request => ({
        method: 'POST',
        path: definition.collection('v1'),
        body: definition.object('v1', name, 0),
      }),
    ),
    ...requests(70),
  ];
  const watch = (name: string): Case => watches(random, definition.collection(name), definition.object(name, 'a', 0));
  if (!isLoose) return [...first, ...watch(random.pick(definition.versions))];
  const stricter = [{ op: 'add', path: '/spec', value: definition.manifest('Second', false).spec }];
  return [...first, { ...patch(path, 'json', stricter), isNeeded: true }, ...served('Second'), ...requests(60)];
}

function patch(path: string, type: keyof typeof patchTypes, body: Tree, query: Tree = {}): Request {
  return { method: 'PATCH', path, query, headers: { 'Content-Type': patchTypes[type] }, body };
}

const accepted = { Accept: [0.6, 'application/yaml', table, table, table] } as const;
const writeQuery = { fieldValidation: [0.1, 'Strict', 'Ignore'], fieldManager: [0.5, 'first', 'second'] } as const;
const fieldSelectors = [
  'spec.color=red',
  'spec.paint!=red',
  'spec.replicas=1',
  'spec.color=',
  'spec.a=1',
  'metadata.name=a',
  'metadata.namespace=compared',
];

function objectRequest(random: Random, definition: Definition): Request {
  const version = random.pick(definition.versions);
  const name = random.pick(['a', 'a', 'a', 'b']);
  const collection = definition.collection(version);
  const path = `${collection}/${name}`;
  const object = definition.object(version, name, random.pick([0, 0, 0.02, 0.08]));
  const query = choose(random, writeQuery);
  const draw = random.fraction();
  if (draw < 0.12) return { method: 'POST', path: collection, query, body: object };
  if (draw < 0.27) {
    return {
      method: 'POST',
      path: collection,
      query: { ...query, dryRun: 'All' },
      body: definition.object(version, 'c', 0.12),
    };
  }
  if (draw < 0.72) return write(random, path, object);
  if (draw < 0.84) return write(random, `${path}/status`, { status: {}, ...object, metadata: { name } });
  if (draw < 0.9 && definition.subresources.scale !== undefined) {
    const scale = {
      apiVersion: 'autoscaling/v1',
      kind: 'Scale',
      metadata: { name },
      spec: { replicas: random.pick([0, 2, 5, -1]) },
    };
    return random.chance(0.3) ? { method: 'GET', path: `${path}/scale` } : write(random, `${path}/scale`, scale);
  }
  const selection = choose(random, { fieldSelector: [0.6, ...fieldSelectors] });
  if (draw < 0.99) {
    const target = random.chance(0.5) ? { path } : { path: collection, query: selection };
    return { method: 'GET', ...target, headers: choose(random, accepted) };
  }
  return random.chance(0.7) ? { method: 'DELETE', path } : { method: 'DELETE', path: collection, query: selection };
}

/** Returns a request that writes `object`, or some of its fields. */
function write(random: Random, path: string, object: Tree): Request {
  const query = choose(random, writeQuery);
  const places = allPaths(object).filter(([first, second]) =>
    first === 'metadata' ? second !== undefined && second !== 'name' : first !== 'kind' && first !== 'apiVersion',
  );
  const edits: Edit[] = random
    .shuffle(places)
    .slice(0, random.pick([1, 1, 2]))
    .map((place) => (random.chance(0.2) ? { path: place } : { path: place, value: valueAt(object, place) }));
  const apply = (body: Tree): Request =>
    patch(path, 'apply', body, {
      ...query,
      fieldManager: random.pick(['first', 'second']),
      ...choose(random, { force: [0.6, 'true'] }),
    });
  const { apiVersion, kind, metadata } = object;
  const label = { metadata: { labels: { edited: random.pick(['a', 'b']) } } };
  const updates = [
    (): Request => ({ method: 'PUT', path, query, bodyFrom: path, edits }),
    () => patch(path, 'merge', mergePatch(object, edits), query),
    () => patch(path, 'json', jsonPatch(random, object, edits), query),
  ];
  const applies = [
    () => apply(object),
    () => apply(object),
    () => apply({ ...mergePatch(object, edits), apiVersion, kind, metadata }),
  ];
  // A scale without replicas cannot be read for a PUT.
  // In 1.34, an apply of a scale fails, and a write to the status takes over the labels that it cannot change.
  if (path.endsWith('/scale')) return random.pick(updates.slice(1))();
  const labels = path.endsWith('/status')
    ? []
    : [() => patch(path, random.chance(0.05) ? 'strategic' : 'merge', label, query)];
  return random.pick([...updates, ...applies, ...labels])();
}
