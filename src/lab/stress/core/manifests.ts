/** Builders for the Kubernetes manifests that the lab's built-in workloads and measurements create. */

import type { NewObject } from '../../../kubernetes/api/kubernetes-object.ts';
import type { ObjectMeta } from '../../../kubernetes/api/object-meta.ts';
import { milliValueOf, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';

const apiVersions = {
  ConfigMap: 'v1',
  Endpoints: 'v1',
  Namespace: 'v1',
  Node: 'v1',
  PersistentVolume: 'v1',
  PersistentVolumeClaim: 'v1',
  Pod: 'v1',
  ReplicationController: 'v1',
  ResourceQuota: 'v1',
  Secret: 'v1',
  Service: 'v1',
  ServiceAccount: 'v1',
  CustomResourceDefinition: 'apiextensions.k8s.io/v1',
  ControllerRevision: 'apps/v1',
  DaemonSet: 'apps/v1',
  Deployment: 'apps/v1',
  ReplicaSet: 'apps/v1',
  StatefulSet: 'apps/v1',
  CronJob: 'batch/v1',
  Job: 'batch/v1',
  HorizontalPodAutoscaler: 'autoscaling/v2',
  EndpointSlice: 'discovery.k8s.io/v1',
  PodDisruptionBudget: 'policy/v1',
  ClusterRole: 'rbac.authorization.k8s.io/v1',
  DeviceClass: 'resource.k8s.io/v1',
  ResourceClaim: 'resource.k8s.io/v1',
  ResourceClaimTemplate: 'resource.k8s.io/v1',
  ResourceSlice: 'resource.k8s.io/v1',
  PriorityClass: 'scheduling.k8s.io/v1',
  CSINode: 'storage.k8s.io/v1',
  StorageClass: 'storage.k8s.io/v1',
  Widget: 'stress.threemaster.dev/v1',
} as const;

export type Kind = keyof typeof apiVersions;

export const pauseImage = 'registry.k8s.io/pause:3.10';
export const quickProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };

export function manifest(kind: Kind, metadata: Partial<ObjectMeta>, fields: object = {}): NewObject {
  return { apiVersion: apiVersions[kind], kind, metadata, ...fields } as NewObject;
}

/** Returns the spec of a pod with one container, which ends soon when it is asked to. */
export function podSpec(container: object = {}, pod: object = {}): object {
  return { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web:0', ...container }], ...pod };
}

/** Returns the spec of a Deployment or a set whose pods have the label `app`. */
export function replicatedSpec(app: string, replicas: number, spec = podSpec(), metadata: object = {}): object {
  return {
    replicas,
    selector: { matchLabels: { app } },
    template: { metadata: { labels: { app }, ...metadata }, spec },
  };
}

export function serviceSpec(app: string): object {
  return { selector: { app }, ports: [{ port: 80 }] };
}

/** Returns a strategic merge patch. */
export function imagePatch(image: string): object {
  return { spec: { template: { spec: { containers: [{ name: 'main', image }] } } } };
}

/** Returns the request for a share of what a node has. */
export function shareOf(node: Node | undefined, resource: 'cpu' | 'memory', share: number): object {
  const all = parseQuantity(node?.status?.allocatable?.[resource] ?? '');
  const millis = (all === undefined ? 0 : milliValueOf(all)) * share;
  return { [resource]: resource === 'cpu' ? `${Math.floor(millis)}m` : `${Math.floor(millis / 1_000)}` };
}
