/** The requests that tests of operators typically send. A process that waits for a test warms up with them. */
import { concatBytes, utf8 } from '../../../src/base/bytes.ts';
import { ProtobufWriter } from '../../../src/kubernetes/api/protobuf-writer.ts';

export interface WarmUpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Absent: JSON. */
  readonly contentType?: string;
  /** Anything but bytes is sent as JSON. */
  readonly body?: object;
}

const group = 'warm-up.threemaster.dev';
const merge = 'application/merge-patch+json';
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const pods = '/api/v1/namespaces/default/pods';

/** Returns the requests that install a service account and a CRD, whose objects are served soon afterwards. */
export function installation(batch: number): readonly WarmUpRequest[] {
  const account = { metadata: { name: pluralOf(batch) }, automountServiceAccountToken: false };
  return [
    { method: 'POST', path: '/api/v1/namespaces/default/serviceaccounts', body: account },
    { method: 'POST', path: definitions, body: definition(batch) },
    { method: 'GET', path: `${definitions}/${pluralOf(batch)}.${group}` },
    { method: 'GET', path: '/apis' },
  ];
}

/** Returns the path of the custom objects of a batch. */
export function collectionOf(batch: number): string {
  return `/apis/${group}/v1/namespaces/default/${pluralOf(batch)}`;
}

/** Returns the paths that are watched during a batch. */
export function watchedPaths(batch: number): readonly string[] {
  return [collectionOf(batch), pods].map((path) => `${path}?watch=true&allowWatchBookmarks=true`);
}

/** Returns the lives of a custom object and of a pod. Each request succeeds. */
export function lives(batch: number, index: number): readonly WarmUpRequest[] {
  const name = `object-${batch}-${index}`;
  const collection = collectionOf(batch);
  const [path, pod] = [`${collection}/${name}`, `${pods}/${name}`];
  const ports = [0, 1].map((offset) => ({ name: `port-${offset}`, port: 80 + index + offset }));
  const head = { apiVersion: `${group}/v1`, kind: kindOf(batch) };
  const object = { ...head, metadata: { name, labels: { app: name } }, spec: { host: `${name}.example.com`, ports } };
  const conditions = [{ type: 'Ready', status: 'True' }];
  const applied = { ...head, metadata: { name }, spec: { replicas: 2 } };
  return [
    { method: 'POST', path: collection, body: object },
    { method: 'GET', path },
    { method: 'PATCH', path, contentType: merge, body: { metadata: { finalizers: [`${group}/clean`] } } },
    { method: 'PATCH', path: `${path}/status`, contentType: merge, body: { status: { conditions } } },
    {
      method: 'PATCH',
      path: `${path}?fieldManager=test&force=true`,
      contentType: 'application/apply-patch+yaml',
      body: applied,
    },
    { method: 'POST', path: pods, ...podAsProtobuf(name, 'web:1', pluralOf(batch)) },
    { method: 'PUT', path: pod, ...podAsProtobuf(name, 'web:2', pluralOf(batch)) },
    {
      method: 'PATCH',
      path: `${pod}/status`,
      contentType: 'application/strategic-merge-patch+json',
      body: { status: { conditions } },
    },
    { method: 'GET', path: `${pods}?labelSelector=app%3D${name}` },
    { method: 'DELETE', path: pod, body: { gracePeriodSeconds: 0 } },
    { method: 'DELETE', path },
    { method: 'PATCH', path, contentType: merge, body: { metadata: { finalizers: null } } },
  ];
}

function pluralOf(batch: number): string {
  return `things${batch}`;
}

function kindOf(batch: number): string {
  return `Thing${batch}`;
}

function definition(batch: number): object {
  const text = { type: 'string', maxLength: 253, description: 'A name.' };
  const listBy = (key: string, properties: object): object => ({
    type: 'array',
    maxItems: 16,
    items: { type: 'object', required: [key], properties },
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': [key],
  });
  const rules = [
    'self.ports.all(one, self.ports.exists_one(other, one.port == other.port))',
    "!has(self.host) || self.host.endsWith('.com') && self.host.matches('^[a-z0-9.-]+$')",
    'self.replicas >= oldSelf.replicas',
  ];
  const spec = {
    type: 'object',
    'x-kubernetes-validations': rules.map((rule) => ({ rule })),
    properties: {
      host: { ...text, pattern: '^[a-z]([-.a-z0-9]*[a-z0-9])?$' },
      replicas: { type: 'integer', format: 'int32', minimum: 0, default: 1 },
      ports: listBy('name', { name: text, port: { type: 'integer', maximum: 65_535 } }),
    },
  };
  const conditions = listBy('type', { type: text, status: { type: 'string', enum: ['True', 'False'] } });
  const openAPIV3Schema = {
    type: 'object',
    properties: { spec, status: { type: 'object', properties: { conditions } } },
  };
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema },
    subresources: { status: {} },
  };
  const names = { plural: pluralOf(batch), kind: kindOf(batch) };
  return {
    metadata: { name: `${names.plural}.${group}` },
    spec: { group, scope: 'Namespaced', names, versions: [version] },
  };
}

/** Go clients send built-in kinds as protobuf. The numbers are those of `k8s.io/api/core/v1/generated.proto`. */
function podAsProtobuf(name: string, image: string, account: string): Pick<WarmUpRequest, 'contentType' | 'body'> {
  const pair = (first: string, second: string): Uint8Array =>
    new ProtobufWriter().text(1, first).text(2, second).finish();
  const metadata = new ProtobufWriter().text(1, name).bytes(11, pair('app', name)).finish();
  // No scheduler has this name, so the pod also stays as it is in a cluster with nodes.
  const spec = new ProtobufWriter().bytes(2, pair('web', image)).text(8, account).text(19, 'nobody').finish();
  const pod = new ProtobufWriter().bytes(1, metadata).bytes(2, spec).finish();
  const envelope = new ProtobufWriter().bytes(1, pair('v1', 'Pod')).bytes(2, pod).finish();
  return { contentType: 'application/vnd.kubernetes.protobuf', body: concatBytes([utf8('k8s\0'), envelope]) };
}
