/** Cases for built-in kinds: an object is created, changed in all ways that its resource has, read and deleted. */
import type { Random } from '../../../../src/base/random.ts';
import type { Area } from '../areas.ts';
import { type Case, type Edit, edited, namespace, patchTypes, type Request, type Tree } from '../request.ts';
import { generateEdit, jsonPatch, mergePatch, strategicPatch } from './edits.ts';
import { examples } from './examples.ts';
import {
  acceptHeader,
  applyQuery,
  choose,
  deleteOptions,
  getQuery,
  listQuery,
  selectors,
  writeQuery,
} from './options.ts';
import { type RealApi, type Resource, readApi } from './schemas.ts';
import { watches } from './watches.ts';

export const builtInKinds: Area = {
  name: 'built-in',
  weight: 4,
  async prepare(real, only) {
    const api = await readApi(real);
    const subjects = api.resources
      .filter(({ name }) => only.test(name))
      .flatMap((resource) => examplesFor(resource).map((example) => ({ resource, example })));
    return (random) => {
      const { resource, example } = random.pick(subjects);
      return new CaseGenerator(random, api, resource, example).requests();
    };
  },
};

/** ComponentStatuses cannot be written, Bindings are a subresource of pods, and CRDs have an area of their own. */
const withoutExamples = new Set(['ComponentStatus', 'Binding', 'CustomResourceDefinition']);

export function examplesFor({ apiVersion, kind }: Resource): readonly Tree[] {
  const found = examples[`${apiVersion} ${kind}`] ?? examples[kind] ?? (withoutExamples.has(kind) ? [] : null);
  if (found === null) throw new Error(`there is no example of ${kind} in ${apiVersion}`);
  return found;
}

/** An object and its schema, at a path that takes writes. Edits stay at or below `below`. */
interface Target {
  readonly path: string;
  readonly object: Tree;
  readonly schema: Tree;
  readonly below: readonly string[];
}

class CaseGenerator {
  readonly #random: Random;
  readonly #api: RealApi;
  readonly #resource: Resource;
  readonly #collection: string;
  readonly #main: Target;

  constructor(random: Random, api: RealApi, resource: Resource, example: Tree) {
    const { apiVersion, kind, root, name, isNamespaced, schema, verbs } = resource;
    this.#random = random;
    this.#api = api;
    this.#resource = resource;
    this.#collection = `${root}${isNamespaced ? `/namespaces/${namespace}` : ''}/${name}`;
    const finalizers = random.chance(0.25) ? { finalizers: ['example.com/keep'] } : {};
    const usual = verbs.includes('get') ? { name: 'a', labels: { app: 'web' }, ...finalizers } : {};
    const object = { apiVersion, kind, ...example, metadata: { ...usual, ...example.metadata } };
    this.#main = { path: `${this.#collection}/${object.metadata.name}`, object, schema, below: [] };
  }

  requests(): Case {
    const random = this.#random;
    const create = (edits: readonly Edit[], query: Tree): Request => {
      return { method: 'POST', path: this.#collection, query, body: this.#main.object, edits };
    };
    const trials = [1, 2, 3].map(() =>
      create(this.#edits(this.#main), { ...choose(random, writeQuery), dryRun: 'All' }),
    );
    if (!this.#resource.verbs.includes('get')) return trials;
    const first = random.chance(0.3)
      ? this.#apply(this.#main)
      : create(this.#edits(this.#main), choose(random, writeQuery));
    const others = Array.from({ length: 10 }, () => this.#operation());
    const watching = random.chance(0.5) ? watches(random, this.#collection, this.#main.object) : [];
    return [...trials, first, create([], {}), ...others, { method: 'GET', path: this.#main.path }, ...watching];
  }

  #operation(): Request {
    const subresources = this.#resource.subresources.flatMap((name) => this.#subresource(name) ?? []);
    const draw = this.#random.fraction();
    if (draw < 0.35 && subresources.length > 0) return this.#random.pick(subresources);
    if (draw < 0.75) return this.#write(this.#main);
    return draw < 0.91 ? this.#read() : this.#delete();
  }

  #edits({ object, schema, below }: Target): Edit[] {
    const count = this.#random.pick([1, 1, 1, 2, 3]);
    const isMetadata = below.length > 0 && this.#random.chance(0.12);
    return Array.from({ length: count }, () => generateEdit(this.#random, object, schema, isMetadata ? [] : below));
  }

  #write(target: Target): Request {
    const random = this.#random;
    const { path, object, schema, below } = target;
    const [edits, query] = [this.#edits(target), choose(random, writeQuery)];
    // The server has dropped the status of the example, or has not seen its part yet.
    const whole =
      below.length > 0 && random.chance(0.7)
        ? [{ path: below, value: below.reduce((tree, key) => tree[key], object) }]
        : [];
    const patch = (type: keyof typeof patchTypes, body: Tree): Request => {
      return { method: 'PATCH', path, query, headers: { 'Content-Type': patchTypes[type] }, body };
    };
    return random.pick([
      (): Request => ({ method: 'PUT', path, query, bodyFrom: path, edits: [...whole, ...edits] }),
      (): Request => ({ method: 'PUT', path, query, bodyFrom: path, edits: [...whole, ...edits] }),
      (): Request => ({ method: 'PUT', path, query, body: object, edits: [...edits, ...this.#version()] }),
      () => patch('json', jsonPatch(random, object, edits)),
      () => patch('merge', mergePatch(object, [...whole, ...edits])),
      () => patch('strategic', strategicPatch(random, object, schema, edits[0] as Edit)),
      () => this.#apply(target),
      () => this.#apply(target),
    ])();
  }

  #version(): Edit[] {
    const value = this.#random.pick([undefined, '$resourceVersion', '$resourceVersion', '1', 'x']);
    return [{ path: ['metadata', 'resourceVersion'], value }];
  }

  #apply(target: Target): Request {
    const random = this.#random;
    const { path, object } = target;
    const edits = random.chance(0.8) ? this.#edits(target) : [];
    const { apiVersion, kind, metadata } = object;
    const part = {
      ...edited(mergePatch(object, edits), [{ path: ['metadata', 'name'], value: metadata.name }]),
      apiVersion,
      kind,
    };
    const content = random.chance(0.25) ? { body: part } : { body: object, edits };
    const headers = { 'Content-Type': patchTypes.apply };
    return { method: 'PATCH', path, query: choose(random, applyQuery), headers, ...content };
  }

  #read(): Request {
    const random = this.#random;
    const headers = choose(random, acceptHeader);
    if (random.chance(0.5)) return { method: 'GET', path: this.#main.path, headers, query: choose(random, getQuery) };
    return {
      method: 'GET',
      path: this.#collection,
      headers,
      query: { ...this.#selection(), ...choose(random, listQuery) },
    };
  }

  /** Selects no objects that exist from the start. */
  #selection(): Tree {
    return { labelSelector: 'app', ...choose(this.#random, selectors) };
  }

  #delete(): Request {
    const random = this.#random;
    const options = choose(random, deleteOptions);
    if (random.chance(0.2))
      return { method: 'DELETE', path: this.#collection, query: this.#selection(), body: options };
    if (random.chance(0.7)) return { method: 'DELETE', path: this.#main.path, body: options };
    const plain = Object.entries(options).filter(([name]) => name !== 'preconditions');
    const query = Object.fromEntries(plain.map(([name, value]) => [name, String(value)]));
    return { method: 'DELETE', path: this.#main.path, query };
  }

  /** Returns undefined for subresources that need a kubelet. */
  #subresource(name: string): Request | undefined {
    const random = this.#random;
    const path = `${this.#main.path}/${name}`;
    const other = (apiVersion: string, kind: string, rest: Tree): Target => {
      const object = { apiVersion, kind, metadata: { name: this.#main.object.metadata.name }, ...rest };
      return { path, object, schema: this.#api.schemas.get(`${apiVersion} ${kind}`), below: [] };
    };
    const post = (target: Target): Request => {
      const edits = random.chance(0.6) ? this.#edits(target) : [];
      return { method: 'POST', path, query: choose(random, writeQuery), body: target.object, edits };
    };
    const part = (below: readonly string[], edits: readonly Edit[] = []): Request =>
      this.#write({ ...this.#main, path, below, object: edited(this.#main.object, edits) });
    switch (name) {
      case 'status':
      case 'approval':
        return part(['status'], [{ path: ['status'], value: this.#main.object.status ?? {} }]);
      case 'resize':
        return part(['spec', 'containers']);
      case 'ephemeralcontainers':
        return part(
          ['spec', 'ephemeralContainers'],
          [{ path: ['spec', 'ephemeralContainers'], value: [{ name: 'debug', image: 'shell' }] }],
        );
      case 'finalize':
        return { ...post(other('v1', 'Namespace', { spec: { finalizers: [] } })), method: 'PUT' };
      case 'scale':
        if (random.chance(0.2)) return { method: 'GET', path, headers: choose(random, acceptHeader) };
        return this.#write(other('autoscaling/v1', 'Scale', { spec: { replicas: 3 } }));
      case 'binding':
        return post(other('v1', 'Binding', { target: { kind: 'Node', name: 'node' } }));
      case 'eviction':
        return post(other('policy/v1', 'Eviction', { deleteOptions: choose(random, deleteOptions) }));
      case 'token':
        return post(
          other('authentication.k8s.io/v1', 'TokenRequest', { spec: { audiences: ['a'], expirationSeconds: 600 } }),
        );
      default:
        return undefined;
    }
  }
}
