/**
 * Finds the objects that admission webhooks and policies can keep from converging, by refusing or changing writes. The
 * convergence check skips these objects instead of blaming a controller.
 */

import { parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { isBeingDeleted, type KubeObject, nameOf } from '../../../kubernetes/api/object-meta.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import type { Skipped } from './claim.ts';
import type { ClusterState } from './cluster-state.ts';

interface ResourceRule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
}

type Configuration = KubeObject & { readonly webhooks?: readonly { readonly rules?: readonly ResourceRule[] }[] };

type Policy = KubeObject & {
  readonly spec?: {
    readonly policyName?: string;
    readonly matchConstraints?: { readonly resourceRules?: readonly ResourceRule[] };
  };
};

const group = 'admissionregistration.k8s.io';
const blocker: Skipped = { skipped: 'an admission webhook or policy can refuse the next step' };
/** Components write these on behalf of other objects. */
const shared: Readonly<Record<string, readonly string[]>> = {
  '': ['pods', 'nodes', 'endpoints', 'persistentvolumes', 'persistentvolumeclaims'],
  apps: ['replicasets', 'deployments', 'statefulsets', 'controllerrevisions'],
  batch: ['jobs'],
  'coordination.k8s.io': ['leases'],
  'discovery.k8s.io': ['endpointslices'],
  'storage.k8s.io': ['volumeattachments'],
};

export function admissionBlocker(state: ClusterState): (object: KubeObject) => Skipped | null {
  const rules = ['Validating', 'Mutating'].flatMap((type) => rulesOf(type, state));
  if (rules.length === 0) return () => null;
  // The name of a custom resource is not known here, so its group decides.
  const intercepts = (apiGroup: string, resource: string | undefined): boolean =>
    rules.some(
      ({ apiGroups = [], resources = [] }) =>
        apiGroups.some((each) => each === '*' || each === apiGroup) &&
        resources.some((each) => resource === undefined || ['*', resource].includes(each.split('/')[0] ?? '')),
    );
  if (Object.entries(shared).some(([apiGroup, resources]) => resources.some((each) => intercepts(apiGroup, each))))
    return () => blocker;
  return (object) => {
    const { version = '', group: apiGroup = '' } = parseApiVersion(object.apiVersion ?? '') ?? {};
    const resource = builtInRegistry().kind({ group: apiGroup, version, kind: object.kind ?? '' })?.resource;
    // A deletion can wait for dependents or contents of any kind.
    const waits = isBeingDeleted(object) && (object.kind === 'Namespace' || state.dependents(object).length > 0);
    return waits || intercepts(apiGroup, resource) ? blocker : null;
  };
}

function rulesOf(type: string, state: ClusterState): readonly ResourceRule[] {
  const webhooks = state
    .all<Configuration>(`${group}/${type}WebhookConfiguration`)
    .flatMap((each) => each.webhooks ?? []);
  const bound = new Set(
    state.all<Policy>(`${group}/${type}AdmissionPolicyBinding`).map(({ spec }) => spec?.policyName),
  );
  const policies = state.all<Policy>(`${group}/${type}AdmissionPolicy`).filter((each) => bound.has(nameOf(each)));
  return [
    ...webhooks.flatMap(({ rules = [] }) => rules),
    ...policies.flatMap(({ spec }) => spec?.matchConstraints?.resourceRules ?? []),
  ];
}
