/**
 * Creates the initial objects of a cluster: namespaces with their service accounts, the system's priority classes,
 * storage classes, an IngressClass, a RuntimeClass for each runtime, the Services `kubernetes` and `kube-dns`, and the
 * default roles.
 *
 * Each API server does this when it starts. Its transactions create only what is missing, so several API servers can do
 * it at the same time. The roles are created last, because controllers, scheduler and kubelets do not need them. Models
 * kubernetes pkg/controlplane/controller/{systemnamespaces,kubernetesservice} and the PostStartHooks of scheduling and
 * rbac.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { type Cidr, formatNetwork } from '../../../../base/ip-address.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { equalJson } from '../../../../kubernetes/api/json/json.ts';
import type { ConfigMap } from '../../../../kubernetes/kinds/configmap/strategy.ts';
import { defaultClassMarks } from '../../../../kubernetes/kinds/default-class.ts';
import { mandatoryObjects } from '../../../../kubernetes/kinds/flowcontrol/mandatory.ts';
import { suggestedObjects } from '../../../../kubernetes/kinds/flowcontrol/suggested.ts';
import type { FlowSchema } from '../../../../kubernetes/kinds/flowcontrol/types.ts';
import { ingressController } from '../../../../kubernetes/kinds/ingress/types.ts';
import { rbacGroup } from '../../../../kubernetes/kinds/role/strategy.ts';
import { type Flow, waitUntil } from '../../../../runtime/actor/flow.ts';
import { defaultPolicy } from '../../access/rbac/default-policy.ts';
import { registrationResource } from '../../objects/catalog/group-priorities.ts';
import { permissionsTimeoutMs } from '../../objects/limits.ts';
import { ensure, type Original, replace } from '../../objects/storage/ensure.ts';
import { configuredRanges } from '../../objects/storage/service-ranges.ts';
import { defaultsMark } from '../../objects/storage/stored-defaults.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import { trustConfigMap, trustName } from '../../requests/extensions/trust.ts';
import { builtInRegistrations, removeFormerRegistrations } from '../definitions/registrations.ts';
import { reconcileRbac } from './reconcile-rbac.ts';
import { repairAllocations } from './repair-allocations.ts';
import { ensureServices } from './system-services.ts';

const namespaces = ['default', 'kube-system', 'kube-public', 'kube-node-lease'];
/** The runtimes of nodes. Each has a RuntimeClass of the same name. */
const runtimes = ['simulated', 'worker', 'process', 'containers'];
const priorities = [
  {
    name: 'system-cluster-critical',
    value: 2_000_000_000,
    use: 'must run in the cluster, but can be moved to another node if necessary',
  },
  { name: 'system-node-critical', value: 2_000_001_000, use: 'must not be moved from their current node' },
];

const storageClasses = [
  { name: 'local-path', isDefault: true, allowVolumeExpansion: false },
  { name: 'cloud', isDefault: false, allowVolumeExpansion: true },
];

/** Creates the missing initial objects, except for the roles. */
export function* bootstrap(environment: RequestEnvironment, identityLease?: Original): Flow<void> {
  const mark = defaultsMark(environment);
  const isAlone = environment.settings.flags?.isAlone === true;
  const originals = isAlone
    ? [...systemNamespaces(), ...priorityClasses(), tokenTracking(environment.stamp.wallMs)]
    : firstObjects();
  const revision = yield* ensure(environment, originals.concat(identityLease ?? []), mark);
  if (mark.length > 0) environment.defaultsSince = revision;
  if (environment.settings.usesEtcd === true) yield* repairAllocations(environment);
  yield* ensureServices(environment);
}

/**
 * Creates the missing default roles and bindings, and repairs the existing ones. Also creates the APIServices, the
 * default FlowSchemas, the ServiceCIDR, and the ConfigMap that extension API servers read.
 */
export function* bootstrapPermissions(environment: RequestEnvironment): Flow<void> {
  const isNew = !hasRoles(environment);
  yield* letLeaderBegin(environment);
  const registrations = builtInRegistrations(environment.catalog.builtInRegistry);
  const originals: Original[] = registrations.map((object) => ({ ...registrationResource, object }));
  const trust = trustConfigMap(environment.settings);
  originals.push(serviceRange(configuredRanges(environment.settings)));
  if (trust !== null) originals.push(trust);
  environment.permissionsRevision = yield* ensure(environment, [
    ...defaultPermissions(),
    ...originals,
    ...flowControl(),
  ]);
  // In a new cluster, no role can have been changed yet, and all requests wait for this flow.
  if (!isNew) yield* reconcileRbac(environment, defaultPermissions());
  yield* removeFormerRegistrations(environment);
  if (trust !== null) yield* renewTrust(environment, trust);
}

/** Replaces the ConfigMap with the CA certificates for extension API servers if these certificates have changed. */
function* renewTrust(environment: RequestEnvironment, trust: Original): Flow<void> {
  const { stored } = environment.catalog.mustServe({ group: '', version: 'v1', resource: 'configmaps' });
  const known = environment.cache.get(stored, 'kube-system', trustName)?.object as ConfigMap | undefined;
  const { data } = trust.object as ConfigMap;
  if (known === undefined || equalJson(known.data ?? {}, data)) return;
  yield* replace(environment, [trust]);
}

/**
 * Gives the API server on the same master as the store's leader a short time to create the roles of a new cluster. The
 * roles are most of the initial data, and without this wait every master would write them to the Raft log.
 */
function* letLeaderBegin(environment: RequestEnvironment): Flow<void> {
  if (!environment.replicas.isPreferredLeading) yield* waitUntil(() => hasRoles(environment), permissionsTimeoutMs);
}

function hasRoles({ cache, catalog }: RequestEnvironment): boolean {
  const { stored } = catalog.mustServe({ group: rbacGroup, version: 'v1', resource: 'clusterroles' });
  return cache.get(stored, '', 'cluster-admin') !== undefined;
}

function core(resource: string, kind: string, metadata: object): Original {
  const rest = kind === 'Namespace' ? { spec: {}, status: {} } : {};
  return { group: '', resource, object: { kind, apiVersion: 'v1', metadata, ...rest } };
}

function systemNamespaces(): readonly Original[] {
  return namespaces.map((name) => core('namespaces', 'Namespace', { name }));
}

function priorityClasses(): readonly Original[] {
  return priorities.map(({ name, value, use }) => ({
    group: 'scheduling.k8s.io',
    resource: 'priorityclasses',
    object: {
      kind: 'PriorityClass',
      apiVersion: 'scheduling.k8s.io/v1',
      metadata: { name },
      value,
      description: `Used for system critical pods that ${use}.`,
      preemptionPolicy: 'PreemptLowerPriority',
    },
  }));
}

function firstObjects(): readonly Original[] {
  return [
    ...systemNamespaces(),
    ...namespaces.map((namespace) => core('serviceaccounts', 'ServiceAccount', { name: 'default', namespace })),
    ...priorityClasses(),
    ...storageClasses.map(({ name, isDefault, allowVolumeExpansion }) => ({
      group: 'storage.k8s.io',
      resource: 'storageclasses',
      object: {
        kind: 'StorageClass',
        apiVersion: 'storage.k8s.io/v1',
        metadata: {
          name,
          annotations: { 'storageclass.kubernetes.io/is-default-class': String(isDefault) },
        },
        provisioner: `threemaster.dev/${name}`,
        volumeBindingMode: 'WaitForFirstConsumer',
        allowVolumeExpansion,
      },
    })),
    {
      group: 'networking.k8s.io',
      resource: 'ingressclasses',
      object: {
        kind: 'IngressClass',
        apiVersion: 'networking.k8s.io/v1',
        metadata: { name: 'threemaster', annotations: { [defaultClassMarks.ingress[0]]: 'true' } },
        spec: { controller: ingressController },
      },
    },
    ...runtimes.map((name) => ({
      group: 'node.k8s.io',
      resource: 'runtimeclasses',
      object: { kind: 'RuntimeClass', apiVersion: 'node.k8s.io/v1', metadata: { name }, handler: name },
    })),
  ];
}

/** Returns the ServiceCIDR with the addresses that Services get. */
function serviceRange(ranges: readonly Cidr[]): Original {
  return {
    group: 'networking.k8s.io',
    resource: 'servicecidrs',
    object: {
      kind: 'ServiceCIDR',
      apiVersion: 'networking.k8s.io/v1',
      metadata: { name: 'kubernetes' },
      spec: { cidrs: ranges.map(formatNetwork) },
    },
    statusAt: (wallMs) => {
      const message = 'Kubernetes default Service CIDR is ready';
      const ready = { type: 'Ready', status: 'True', reason: '', message };
      return { conditions: [{ ...ready, lastTransitionTime: timestampSeconds(wallMs) }] };
    },
  };
}

let flows: readonly Original[] | undefined;

function flowControl(): readonly Original[] {
  const group = 'flowcontrol.apiserver.k8s.io';
  flows ??= [mandatoryObjects(), suggestedObjects()].flatMap(({ flowschemas, prioritylevelconfigurations: levels }) => [
    ...flowschemas.map((object) => ({ group, resource: 'flowschemas', object, statusAt: levelIsFound(object) })),
    ...levels.map((object) => ({ group, resource: 'prioritylevelconfigurations', object })),
  ]);
  return flows;
}

function levelIsFound(schema: object): (wallMs: WallMs) => object {
  const name = JSON.stringify((schema as FlowSchema).spec?.priorityLevelConfiguration?.name);
  const message = `This FlowSchema references the PriorityLevelConfiguration object named ${name} and it exists`;
  const condition = { type: 'Dangling', status: 'False', reason: 'Found', message };
  return (wallMs) => ({ conditions: [{ ...condition, lastTransitionTime: timestampSeconds(wallMs) }] });
}

/** Nothing tracks old tokens here. The ConfigMap exists for tests that count the objects of a bare API server. */
function tokenTracking(wallMs: WallMs): Original {
  const metadata = { name: 'kube-apiserver-legacy-service-account-token-tracking', namespace: 'kube-system' };
  const { object, ...original } = core('configmaps', 'ConfigMap', metadata);
  return { ...original, object: { ...object, data: { since: timestampSeconds(wallMs).slice(0, 10) } } };
}

let permissions: readonly Original[] | undefined;

/** Returns the default roles, which are parsed once in each thread. */
function defaultPermissions(): readonly Original[] {
  permissions ??= Object.entries(defaultPolicy()).flatMap(([resource, objects]: [string, readonly object[]]) =>
    objects.map((object) => ({ group: rbacGroup, resource, object })),
  );
  return permissions;
}
