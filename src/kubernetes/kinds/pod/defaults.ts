/**
 * Defaults of pods and pod templates. Some defaults only apply to pods: requests from limits, service links and host
 * ports.
 * Models kubernetes pkg/apis/core/v1/defaults.go.
 */

import { type Mutable, setDefault } from '../../api/json/json.ts';
import { addQuantities, compareQuantities, formatQuantity, parseQuantity, type Quantity } from '../../api/quantity.ts';
import { defaultFeatures, Features } from '../features/features.ts';
import { setClaimSpecDefaults } from '../persistentvolumeclaim/strategy.ts';
import { hugePagePrefix, roundResources } from '../resource-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import { setVolumeSourceDefaults } from '../volume-sources.ts';
import { neededAtOnce } from './requests.ts';
import type {
  Container,
  Handler,
  Pod,
  PodSpec,
  PodStatus,
  PodTemplateSpec,
  Probe,
  ResourceRequirements,
} from './types.ts';
import type { Volume } from './volume-types.ts';

const fileMode = 0o644;

export function setPodDefaults(pod: Pod, features: Features = defaultFeatures): void {
  setPodStatusDefaults(pod);
  const spec = pod.spec as PodSpec | undefined;
  if (spec === undefined) return;
  setPodSpecDefaults(spec, features);
  // Templates keep a negative value.
  if ((spec.terminationGracePeriodSeconds ?? 0) < 0) {
    (spec as Mutable<PodSpec>).terminationGracePeriodSeconds = 1;
  }
  setDefault(spec, 'enableServiceLinks', true);
  for (const container of [...(spec.initContainers ?? []), ...(spec.containers ?? [])]) {
    if (container.resources !== undefined) requestWhatIsLimited(container.resources);
    if (spec.hostNetwork === true) {
      for (const port of container.ports ?? []) setDefault(port, 'hostPort', port.containerPort);
    }
  }
  if (spec.resources === undefined) return;
  limitHugePages(spec, spec.resources);
  requestAsAWhole(spec, spec.resources);
}

/** Keeps `podIP` equal to the first of `podIPs`. If they differ, `podIP` counts, because older clients only know it. */
export function setPodStatusDefaults(pod: Pod): void {
  const status = pod.status as Mutable<PodStatus> | undefined;
  if (status === undefined) return;
  const first = status.podIPs?.[0]?.ip;
  if (status.podIP === undefined) {
    if (first !== undefined && first !== '') status.podIP = first;
  } else if (status.podIP !== first) status.podIPs = [{ ip: status.podIP }];
  for (const list of [status.initContainerStatuses, status.containerStatuses, status.ephemeralContainerStatuses]) {
    for (const { allocatedResources, resources } of list ?? []) {
      roundResources(allocatedResources, resources?.limits, resources?.requests);
    }
  }
}

export function setPodTemplateDefaults(template: PodTemplateSpec | undefined, features: Features): void {
  if (template?.spec !== undefined) setPodSpecDefaults(template.spec, features);
}

function setPodSpecDefaults(spec: PodSpec, features: Features): void {
  setDefault(spec, 'restartPolicy', 'Always');
  setDefault(spec, 'terminationGracePeriodSeconds', 30);
  setDefault(spec, 'dnsPolicy', 'ClusterFirst');
  setDefault(spec, 'securityContext', {});
  setDefault(spec, 'schedulerName', 'default-scheduler');
  keepAccountNamesEqual(spec);
  roundResources(spec.overhead, spec.resources?.limits, spec.resources?.requests);
  for (const volume of spec.volumes ?? []) setVolumeDefaults(volume, features);
  const lists = [spec.initContainers, spec.containers, spec.ephemeralContainers];
  for (const list of lists) for (const container of list ?? []) setContainerDefaults(container);
}

function keepAccountNamesEqual(spec: Mutable<PodSpec>): void {
  const name = spec.serviceAccountName ?? spec.serviceAccount;
  if (name === undefined || name === '') return;
  spec.serviceAccountName = name;
  spec.serviceAccount = name;
}

function setContainerDefaults(container: Container): void {
  setDefault(container, 'terminationMessagePath', '/dev/termination-log');
  setDefault(container, 'terminationMessagePolicy', 'File');
  setDefault(container, 'imagePullPolicy', isLatest(container.image ?? '') ? 'Always' : 'IfNotPresent');
  roundResources(container.resources?.limits, container.resources?.requests);
  for (const port of container.ports ?? []) setDefault(port, 'protocol', 'TCP');
  for (const { valueFrom } of container.env ?? []) {
    if (valueFrom?.fieldRef !== undefined) setDefault(valueFrom.fieldRef, 'apiVersion', 'v1');
    if (valueFrom?.fileKeyRef !== undefined) setDefault(valueFrom.fileKeyRef, 'optional', false);
  }
  for (const probe of [container.livenessProbe, container.readinessProbe, container.startupProbe]) {
    if (probe !== undefined) setProbeDefaults(probe);
  }
  setHandlerDefaults(container.lifecycle?.postStart);
  setHandlerDefaults(container.lifecycle?.preStop);
}

function setProbeDefaults(probe: Probe): void {
  setDefault(probe, 'timeoutSeconds', 1);
  setDefault(probe, 'periodSeconds', 10);
  setDefault(probe, 'successThreshold', 1);
  setDefault(probe, 'failureThreshold', 3);
  if (probe.grpc !== undefined) setDefault(probe.grpc, 'service', '');
  setHandlerDefaults(probe);
}

function setHandlerDefaults(handler: Handler | undefined): void {
  if (handler?.httpGet === undefined) return;
  setDefault(handler.httpGet, 'path', '/');
  setDefault(handler.httpGet, 'scheme', 'HTTP');
}

function setVolumeDefaults(volume: Volume, features: Features): void {
  if (Object.keys(volume).every((name) => name === 'name')) setDefault(volume, 'emptyDir', {});
  setVolumeSourceDefaults(volume);
  if (volume.secret !== undefined) setDefault(volume.secret, 'defaultMode', fileMode);
  if (volume.configMap !== undefined) setDefault(volume.configMap, 'defaultMode', fileMode);
  const claim = volume.ephemeral?.volumeClaimTemplate?.spec;
  if (claim !== undefined) setClaimSpecDefaults(claim);
  if (volume.image !== undefined && features.isEnabled('ImageVolume')) {
    setDefault(volume.image, 'pullPolicy', isLatest(volume.image.reference ?? '') ? 'Always' : 'IfNotPresent');
  }
  const files = [...(volume.downwardAPI?.items ?? [])];
  if (volume.downwardAPI !== undefined) setDefault(volume.downwardAPI, 'defaultMode', fileMode);
  if (volume.projected !== undefined) setDefault(volume.projected, 'defaultMode', fileMode);
  for (const source of volume.projected?.sources ?? []) {
    if (source.serviceAccountToken !== undefined) setDefault(source.serviceAccountToken, 'expirationSeconds', 3600);
    files.push(...(source.downwardAPI?.items ?? []));
  }
  for (const { fieldRef } of files) if (fieldRef !== undefined) setDefault(fieldRef, 'apiVersion', 'v1');
}

/**
 * Sets the pod-level requests of a pod with pod-level limits. They are the sum of the containers' requests, or the
 * limits if no container has a request.
 */
function requestAsAWhole(spec: PodSpec, resources: ResourceRequirements): void {
  if (resources.limits === undefined) return;
  const together = containerTotals(spec, 'requests');
  const requests: Record<string, string> = { ...resources.requests };
  for (const name of ['cpu', 'memory']) {
    const amount = together.get(name);
    if (amount !== undefined) requests[name] ??= formatQuantity(amount);
  }
  for (const [name, limit] of Object.entries(resources.limits)) {
    if (name === 'cpu' || name === 'memory' || name.startsWith(hugePagePrefix)) requests[name] ??= limit;
  }
  if (Object.keys(requests).length > 0) (resources as { requests: ResourceList }).requests = requests;
}

/** Limits the huge pages of a pod with pod-level resources to the sum of its containers, unless it names them. */
function limitHugePages(spec: PodSpec, resources: Mutable<ResourceRequirements>): void {
  if (resources.limits === undefined && resources.requests === undefined) return;
  for (const [name, amount] of containerTotals(spec, 'limits')) {
    if (!name.startsWith(hugePagePrefix) || resources.requests?.[name] !== undefined) continue;
    resources.limits = { [name]: formatQuantity(amount), ...resources.limits };
  }
}

function containerTotals(spec: PodSpec, list: 'requests' | 'limits'): ReadonlyMap<string, Quantity> {
  return neededAtOnce(
    spec,
    ({ resources }) => new Map(Object.entries(resources?.[list] ?? {}).flatMap(quantityEntry)),
    {
      add: addQuantities,
      isMore: (left, right) => compareQuantities(left, right) > 0,
    },
  );
}

function quantityEntry([name, text]: [string, string]): [string, Quantity][] {
  const quantity = parseQuantity(text);
  return quantity === undefined ? [] : [[name, quantity]];
}

function requestWhatIsLimited(resources: ResourceRequirements): void {
  if (resources.limits === undefined) return;
  const requests: Record<string, string> = { ...resources.requests };
  for (const [name, limit] of Object.entries(resources.limits)) requests[name] ??= limit;
  (resources as { requests: ResourceList }).requests = requests;
}

const registryHost = /^(?:localhost|[^/]*[.:A-Z][^/]*)(?=\/)/;
const hostWithPort = /^(?:[a-z\d](?:[a-z\d-]*[a-z\d])?(?:\.[a-z\d](?:[a-z\d-]*[a-z\d])?)*|\[[a-f\d:]+\])(?::\d+)?$/i;
const repositoryLengthMax = 255;
const pathPart = /^[a-z\d]+(?:(?:[._]|__|-+)[a-z\d]+)*$/;

/** Returns whether an image reference is well-formed, and has the tag `latest` or neither a tag nor a digest. */
function isLatest(image: string): boolean {
  const name = image.replace(/:latest(@[^@]+)?$/, '');
  const host = registryHost.exec(name)?.[0];
  const parts = (host === undefined ? name : name.slice(host.length + 1)).split('/');
  if (parts.join('/').length > repositoryLengthMax) return false;
  return (host === undefined || hostWithPort.test(host)) && parts.every((part) => pathPart.test(part));
}
