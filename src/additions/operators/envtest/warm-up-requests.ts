/**
 * The requests that tests of operators typically send. A spare envtest process sends them to its own cluster while it
 * waits for a test, so that V8 has optimized their code; see warm-up.ts.
 */
import { concatBytes, utf8 } from '../../../base/bytes.ts';
import { ProtobufWriter } from '../../../kubernetes/api/protobuf-writer.ts';
import { definition, group, kindOf, pluralOf, routeNames } from './warm-up-definition.ts';

export interface WarmUpRequest {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  /** Absent: JSON. */
  readonly contentType?: string;
  /** Anything but bytes is sent as JSON. */
  readonly body?: object;
  /** Absent: JSON. */
  readonly accept?: string;
  /** The status with which the request is meant to fail. */
  readonly refusal?: number;
}

const merge = 'application/merge-patch+json';
const protobuf = 'application/vnd.kubernetes.protobuf';
const discovery = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json';
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
const pods = '/api/v1/namespaces/default/pods';
const nodes = '/api/v1/nodes';
const webhookTypes = ['mutating', 'validating'];
const configurationsOf = (type: string): string => `/apis/admissionregistration.k8s.io/v1/${type}webhookconfigurations`;

/**
 * Returns the requests that install a service account, webhooks and a CRD, whose objects are served soon afterwards.
 * `clientConfig` names the server of the webhooks.
 */
export function installation(batch: number, clientConfig: object): readonly WarmUpRequest[] {
  const metadata = { name: pluralOf(batch) };
  const account = { metadata, automountServiceAccountToken: false };
  const rule = { apiGroups: [group], apiVersions: ['v1'], resources: [pluralOf(batch)], operations: ['CREATE'] };
  const webhook = { name: group, clientConfig, rules: [rule], sideEffects: 'None', admissionReviewVersions: ['v1'] };
  const conversion = { strategy: 'Webhook', webhook: { clientConfig, conversionReviewVersions: ['v1'] } };
  const body = { metadata, webhooks: [webhook] };
  return [
    { method: 'POST', path: '/api/v1/namespaces/default/serviceaccounts', body: account },
    ...webhookTypes.map((type) => ({ method: 'POST' as const, path: configurationsOf(type), body })),
    { method: 'GET', path: definitionPath(batch), refusal: 404 },
    { method: 'POST', path: definitions, body: definition(batch, conversion) },
    { method: 'GET', path: definitionPath(batch) },
    { method: 'GET', path: '/api', accept: discovery },
    { method: 'GET', path: '/apis', accept: discovery },
  ];
}

/** Returns the requests that remove the webhooks and the CRD of a batch. */
export function removal(batch: number): readonly WarmUpRequest[] {
  const configurations = webhookTypes.map((type) => `${configurationsOf(type)}/${pluralOf(batch)}`);
  return [...configurations, definitionPath(batch)].map((path) => ({ method: 'DELETE', path }));
}

/** Returns the requests with which suites clean up after each test. They send them all at once. */
export function cleanUp(batch: number): readonly WarmUpRequest[] {
  const collections = [collectionOf(batch), pods, nodes, '/apis/apps/v1/namespaces/default/daemonsets'];
  return collections.map((path) => ({
    method: 'DELETE',
    path: `${path}?labelSelector=app`,
    body: { kind: 'DeleteOptions', apiVersion: 'v1', gracePeriodSeconds: 0 },
  }));
}

function definitionPath(batch: number): string {
  return `${definitions}/${pluralOf(batch)}.${group}`;
}

/** Returns the path of the custom objects of a batch. */
export function collectionOf(batch: number, version = 'v1'): string {
  return `/apis/${group}/${version}/namespaces/default/${pluralOf(batch)}`;
}

/** Returns the paths that are watched during a batch. */
export function watchedPaths(batch: number): readonly string[] {
  const query = 'watch=true&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan';
  return [collectionOf(batch), pods].map((path) => `${path}?${query}`);
}

/** Returns the requests for the whole life cycle of a custom object, a pod and a node. `cleanUp` deletes the node. */
export function lifeCycleRequests(batch: number, index: number): readonly WarmUpRequest[] {
  const name = `object-${batch}-${index}`;
  const collection = collectionOf(batch);
  const path = `${collection}/${name}`;
  const pod = `${pods}/${name}`;
  const ports = [0, 1].map((offset) => ({ name: `port-${offset}`, port: 80 + index + offset }));
  const head = { apiVersion: `${group}/v1`, kind: kindOf(batch) };
  const metadata = { name, labels: { app: name } };
  const route = { matches: [{ value: '/web' }, { type: 'Exact', value: '/' }], timeout: '5s', labels: { app: 'web' } };
  const spec = { host: `${name}.example.com`, ports, [routeNames[index % routeNames.length] ?? '']: route };
  const object = { ...head, metadata, spec };
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: '2026-01-01T00:00:00Z' }];
  const applied = { ...head, metadata: { name }, spec: { replicas: 2 } };
  const node = { metadata, spec: { unschedulable: true }, status: { capacity: { cpu: '2', memory: '4Gi' } } };
  return [
    { method: 'GET', path, refusal: 404 },
    { method: 'POST', path: collection, body: { ...object, spec: { ...spec, host: 'Wrong' } }, refusal: 422 },
    { method: 'POST', path: collection, body: object },
    { method: 'GET', path: `${collectionOf(batch, 'v2')}/${name}` },
    { method: 'POST', path: nodes, body: node },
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

/** Go clients send built-in kinds as protobuf. The numbers are those of `k8s.io/api/core/v1/generated.proto`. */
function podAsProtobuf(name: string, image: string, account: string): Omit<WarmUpRequest, 'method' | 'path'> {
  const pair = (first: string, second: string): Uint8Array =>
    new ProtobufWriter().text(1, first).text(2, second).finish();
  const metadata = new ProtobufWriter().text(1, name).bytes(11, pair('app', name)).finish();
  // No scheduler has this name, so the pod also stays as it is in a cluster with nodes.
  const spec = new ProtobufWriter().bytes(2, pair('web', image)).text(8, account).text(19, 'nobody').finish();
  const pod = new ProtobufWriter().bytes(1, metadata).bytes(2, spec).finish();
  const envelope = new ProtobufWriter().bytes(1, pair('v1', 'Pod')).bytes(2, pod).finish();
  return { contentType: protobuf, accept: `${protobuf}, */*`, body: concatBytes([utf8('k8s\0'), envelope]) };
}
