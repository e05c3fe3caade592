/**
 * Tells the values that the cluster has chosen, such as a node port, from those that the operator or the test's
 * scenario has written into the same fields. The cluster's values differ from run to run, so the comparison of runs
 * must ignore them. The managed fields of an object say who wrote a field.
 */

import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';

/** The name of a field, label or annotation, and its value. */
export type NamedValue = readonly [name: string, value: unknown];

const clusterManagers: ReadonlySet<string> = new Set([
  'kube-apiserver',
  'kube-scheduler',
  'kubelet',
  'threemaster-controllers',
]);
/** If the cluster chooses their values, only their presence counts. */
export const allocated: ReadonlySet<string> = new Set(['healthCheckNodePort', 'nodeName', 'nodePort', 'volumeName']);
export const hashLabels: readonly string[] = [
  'pod-template-hash',
  'controller-revision-hash',
  'controller.kubernetes.io/hash',
];
/** The prefixes of the annotations and fields that Kubernetes uses for its own bookkeeping. */
const bookkeeping = [
  'collisionCount',
  'deployment.kubernetes.io/',
  'endpoints.kubernetes.io/',
  'pod-template-generation',
  'pv.kubernetes.io/',
  'volume.kubernetes.io/selected-node',
];

export function isBookkeeping(name: string): boolean {
  return bookkeeping.some((each) => name.startsWith(each));
}

/** Returns a test for whether the operator or the scenario has written a field of this name. */
export function writtenFields({ apiVersion, metadata }: AnyObject): (name: string) => boolean {
  const group = apiVersion.split('/').at(-2) ?? '';
  // The cluster chooses nothing in a custom resource.
  if (group.includes('.') && !group.endsWith('.k8s.io')) return () => true;
  const entries = (metadata.managedFields ?? []).filter(({ manager = '' }) => !clusterManagers.has(manager));
  const fields = JSON.stringify(entries.map(({ fieldsV1 }) => fieldsV1));
  return (name) => fields.includes(`"f:${name}"`);
}

/** Returns the allocated values, hashes and bookkeeping that the cluster has put into an object. */
export function clusterValuesOf(object: AnyObject): readonly NamedValue[] {
  const isWritten = writtenFields(object);
  const found: NamedValue[] = [];
  const visit = (members: object): void => {
    for (const [name, value] of Object.entries(members)) {
      const isCandidate = allocated.has(name) || hashLabels.includes(name) || isBookkeeping(name);
      if (typeof value === 'object' && value !== null) visit(value);
      else if (isCandidate && !isWritten(name)) found.push([name, value]);
    }
  };
  const { labels, annotations } = object.metadata;
  // A ConfigMap or a Secret has only the keys that its author gave it.
  visit({ ...object, data: null, metadata: { labels, annotations } });
  return found;
}
