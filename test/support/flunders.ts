/**
 * An extension API server with one kind, Flunder. It behaves like servers that are built with k8s.io/apiserver:
 * versions, uids, finalizers, preconditions, watches. It is independent of the transport. In simulation it is called as
 * a function, and on threads test/support/flunder-server.ts serves it over HTTPS.
 */
import type { ForwardedAnswer, ForwardedRequest } from '../../src/index.ts';

type Tree = ReturnType<typeof JSON.parse>;
type Send = (event: unknown) => void;

export const group = 'wardle.example.com';
export const groupVersion = `${group}/v1alpha1`;
const path = `/apis/${groupVersion}`;

export const flunderRegistration = `v1alpha1.${group}`;
export const flunderOrigin = 'https://api.wardle.svc:443';
export const flunderManifest = `
apiVersion: v1
kind: Namespace
metadata: { name: wardle }
---
apiVersion: v1
kind: Service
metadata: { name: api, namespace: wardle }
spec: { type: ExternalName, externalName: wardle.example.com }
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: ${flunderRegistration} }
spec:
  service: { name: api, namespace: wardle }
  group: ${group}
  version: v1alpha1
  groupPriorityMinimum: 2000
  versionPriority: 15
`;

export function flunder(name: string, metadata: object = {}): Tree {
  return { apiVersion: groupVersion, kind: 'Flunder', metadata: { name, namespace: 'default', ...metadata } };
}

const flunderKind = { group, version: 'v1alpha1', kind: 'Flunder' };
const schemas = {
  swagger: '2.0',
  paths: {
    [`${path}/namespaces/{namespace}/flunders/{name}`]: {
      get: {
        responses: { 200: { schema: { $ref: '#/definitions/Flunder' } } },
        'x-kubernetes-action': 'get',
        'x-kubernetes-group-version-kind': flunderKind,
      },
    },
  },
  definitions: {
    Flunder: {
      description: 'Flunder is an example.',
      type: 'object',
      'x-kubernetes-group-version-kind': [flunderKind],
      properties: {
        apiVersion: { type: 'string' },
        kind: { type: 'string' },
        metadata: { $ref: '#/definitions/Meta' },
        spec: { $ref: '#/definitions/Spec' },
      },
    },
    Meta: { type: 'object' },
    Spec: { type: 'object', properties: { reference: { type: 'string', description: 'What it refers to.' } } },
  },
};

const status = (code: number, reason: string): ForwardedAnswer => ({
  status: code,
  body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason, message: `flunders: ${reason}`, code },
});

export interface FlunderOptions {
  readonly verbs?: readonly string[];
}

export class FlunderStore {
  readonly #verbs: readonly string[];
  readonly #flunders = new Map<string, Tree>();
  readonly #watchers = new Map<Send, string>();
  readonly #history: Tree[] = [];
  #revision = 0;
  /** `METHOD TARGET` of what was asked, but for documents. */
  readonly requests: string[] = [];

  constructor({ verbs }: FlunderOptions = {}) {
    this.#verbs = verbs ?? ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'];
  }

  get names(): readonly string[] {
    return [...this.#flunders.values()].map(({ metadata }) => metadata.name).sort();
  }

  answer({ method, target, body }: ForwardedRequest): ForwardedAnswer | null {
    const url = new URL(target, 'https://wardle');
    if (url.pathname === path) {
      const flunders = { name: 'flunders', singularName: 'flunder', namespaced: true, kind: 'Flunder' };
      const resources = [{ ...flunders, verbs: this.#verbs }];
      return { body: { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources } };
    }
    if (url.pathname === '/openapi/v2') return { body: schemas };
    const place = /^(?:\/namespaces\/(?<namespace>[^/]+))?\/flunders(?:\/(?<name>[^/]+))?$/.exec(
      url.pathname.startsWith(path) ? url.pathname.slice(path.length) : '',
    )?.groups;
    if (place === undefined) return status(404, 'NotFound');
    this.requests.push(`${method} ${target}`);
    const { namespace = '', name } = place;
    if (name !== undefined) return this.#one(method, `${namespace}/${name}`, body);
    if (method === 'POST') return this.#create(namespace, body);
    if (url.searchParams.has('watch')) return this.#watch(namespace, url.searchParams.get('resourceVersion') ?? '');
    const items = [...this.#flunders.values()].filter(({ metadata }) => isWithin(namespace, metadata));
    if (method === 'DELETE') {
      if (!this.#verbs.includes('deletecollection')) return status(405, 'MethodNotAllowed');
      for (const item of items) this.#delete(item);
      return { body: { kind: 'Status', apiVersion: 'v1', status: 'Success' } };
    }
    const metadata = { resourceVersion: String(this.#revision) };
    return { body: { kind: 'FlunderList', apiVersion: groupVersion, metadata, items } };
  }

  #one(method: string, key: string, body: Tree): ForwardedAnswer {
    const known = this.#flunders.get(key);
    if (known === undefined) return status(404, 'NotFound');
    if (method === 'GET') return { body: known };
    const { uid, resourceVersion } = (method === 'DELETE' ? body?.preconditions : body?.metadata) ?? {};
    const isOther = uid !== undefined && uid !== known.metadata.uid;
    if (isOther || (resourceVersion !== undefined && resourceVersion !== known.metadata.resourceVersion)) {
      return status(409, 'Conflict');
    }
    if (method === 'DELETE') {
      const { propagationPolicy } = body ?? {};
      const added = { Foreground: ['foregroundDeletion'], Orphan: ['orphan'] }[propagationPolicy as string] ?? [];
      return { body: this.#delete(known, added) };
    }
    return { body: this.#write('MODIFIED', method === 'PATCH' ? merged(known, body) : body) };
  }

  #create(namespace: string, body: Tree): ForwardedAnswer {
    const key = `${namespace}/${body.metadata.name}`;
    if (this.#flunders.has(key)) return status(409, 'AlreadyExists');
    const uid = `flunder-${this.#revision + 1}`;
    return { status: 201, body: this.#write('ADDED', merged(body, { metadata: { namespace, uid } })) };
  }

  #delete(known: Tree, added: readonly string[] = []): Tree {
    const finalizers = [...(known.metadata.finalizers ?? []), ...added];
    const marked = merged(known, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers } });
    return this.#write('MODIFIED', marked);
  }

  /** An object that is marked and has no finalizers goes. */
  #write(type: string, written: Tree): Tree {
    this.#revision += 1;
    const object = merged(written, { metadata: { resourceVersion: String(this.#revision) } });
    const { namespace, name, deletionTimestamp, finalizers = [] } = object.metadata;
    const isGone = deletionTimestamp !== undefined && finalizers.length === 0;
    if (isGone) this.#flunders.delete(`${namespace}/${name}`);
    else this.#flunders.set(`${namespace}/${name}`, object);
    const event = { type: isGone ? 'DELETED' : type, object };
    this.#history.push(event);
    for (const [send, place] of this.#watchers) if (isWithin(place, object.metadata)) send(event);
    return object;
  }

  #watch(namespace: string, resourceVersion: string): ForwardedAnswer {
    return {
      watch: (send) => {
        this.#watchers.set(send, namespace);
        const isLater = ({ object }: Tree): boolean => object.metadata.resourceVersion > Number(resourceVersion);
        for (const event of this.#history.filter(isLater)) if (isWithin(namespace, event.object.metadata)) send(event);
        return () => this.#watchers.delete(send);
      },
    };
  }
}

function isWithin(namespace: string, metadata: Tree): boolean {
  return namespace === '' || metadata.namespace === namespace;
}

/** A merge patch. */
function merged(object: Tree, patch: Tree): Tree {
  if (patch === null || typeof patch !== 'object' || Array.isArray(patch)) return patch;
  const result = { ...object };
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else result[key] = merged(result[key], value);
  }
  return result;
}
