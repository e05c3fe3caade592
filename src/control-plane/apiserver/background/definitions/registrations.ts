/**
 * Maintains the APIServices of the groups that the API servers serve themselves. Some installers and health checks wait
 * for them. Those of built-in groups are created when the cluster starts. Those of custom groups are created and
 * deleted as definitions change. Models kube-aggregator pkg/controllers/autoregister and kubernetes
 * pkg/controlplane/apiserver/aggregator.go.
 */

import { apiVersionOf, type GroupVersion, stabilityOf } from '../../../../kubernetes/api/group-version.ts';
import { type AnyObject, labelsOf, nameOf } from '../../../../kubernetes/api/object-meta.ts';
import type { DeleteOptions } from '../../../../kubernetes/api/request.ts';
import { isAlreadyExists, isConflict, isNotFound } from '../../../../kubernetes/api/status-errors.ts';
import type { KindRegistry } from '../../../../kubernetes/kinds/registry.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { customGroupPriority, groupPriorityOf, registrationResource } from '../../objects/catalog/group-priorities.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import { createObject } from '../../requests/handlers/create.ts';
import { deleteObject } from '../../requests/handlers/delete.ts';

const managedLabel = 'kube-aggregator.kubernetes.io/automanaged';
const customPriority = { group: customGroupPriority, version: 100 };
/** The priorities of built-in versions, by their stage or their name. */
const versionPriorities: Readonly<Record<string, number>> = {
  stable: 15,
  beta: 9,
  alpha: 1,
  v1: 1,
  'autoscaling/v2': 30,
  'flowcontrol.apiserver.k8s.io/v1': 21,
  'resource.k8s.io/v1': 21,
  'resource.k8s.io/v1beta2': 15,
};
const background: DeleteOptions = {
  isDryRun: false,
  gracePeriodSeconds: undefined,
  propagationPolicy: undefined,
  preconditions: {},
};

/** Returns the APIServices of all built-in groups except for apiregistration.k8s.io. */
export function builtInRegistrations(registry: KindRegistry): readonly object[] {
  return registry
    .groups()
    .filter((group) => group !== registrationResource.group)
    .flatMap((group) =>
      registry.versions(group).map((version) => {
        const priority = versionPriorities[apiVersionOf({ group, version })] ?? versionPriorities[stabilityOf(version)];
        return registrationOf({ group, version }, 'onstart', groupPriorityOf(group), priority ?? 1);
      }),
    );
}

/** Returns whether an APIService of a custom group is missing, or belongs to a group that is not served any more. */
export function areRegistrationsDue(environment: RequestEnvironment): boolean {
  const { missing, stale } = registrationsDue(environment);
  return missing.length + stale.length > 0;
}

/** Creates and deletes APIServices of custom groups. Other API servers may do the same work at the same time. */
export function* updateRegistrations(environment: RequestEnvironment): Flow<void> {
  const served = environment.catalog.mustServe({ ...registrationResource, version: 'v1' });
  const { missing, stale } = registrationsDue(environment);
  for (const groupVersion of missing) yield* register(environment, served, groupVersion);
  yield* unregister(environment, stale);
}

/** Deletes the APIServices of built-in versions that were served at an earlier start, and are turned off now. */
export function* removeFormerRegistrations(environment: RequestEnvironment): Flow<void> {
  const { catalog, cache } = environment;
  const { stored } = catalog.mustServe({ ...registrationResource, version: 'v1' });
  const wanted = new Set(catalog.builtInRegistry.resources.map(({ group, version }) => `${version}.${group}`));
  const stale = [...cache.entriesOf(stored)]
    .filter(({ object }) => labelsOf(object)[managedLabel] === 'onstart' && !wanted.has(nameOf(object)))
    .map(({ object }) => nameOf(object));
  yield* unregister(environment, stale);
}

function* unregister(environment: RequestEnvironment, names: readonly string[]): Flow<void> {
  const served = environment.catalog.mustServe({ ...registrationResource, version: 'v1' });
  for (const name of names) {
    try {
      yield* deleteObject(environment, { served, namespace: '', name, fence: null, isDryRun: false }, background);
    } catch (error: unknown) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
  }
}

function* register(environment: RequestEnvironment, served: ServedResource, groupVersion: GroupVersion): Flow<void> {
  const { group, version } = customPriority;
  try {
    yield* createObject(environment, {
      served,
      object: registrationOf(groupVersion, 'true', group, version) as AnyObject,
      namespace: '',
      fence: null,
      isDryRun: false,
      ownership: { type: 'update', manager: 'kube-apiserver', subresource: '', isReset: false },
    });
  } catch (error: unknown) {
    if (!isAlreadyExists(error)) throw error;
  }
}

function registrationsDue({ catalog, cache }: RequestEnvironment): {
  readonly missing: readonly GroupVersion[];
  readonly stale: readonly string[];
} {
  const { stored } = catalog.mustServe({ ...registrationResource, version: 'v1' });
  const wanted = new Map(catalog.customGroupVersions().map((each) => [`${each.version}.${each.group}`, each]));
  const stale: string[] = [];
  cache.scanAll(stored, ({ object }) => {
    const name = nameOf(object);
    if (labelsOf(object)[managedLabel] === 'true' && !wanted.has(name)) stale.push(name);
    wanted.delete(name);
    return true;
  });
  return { missing: [...wanted.values()], stale };
}

function registrationOf(
  { group, version }: GroupVersion,
  managed: 'onstart' | 'true',
  groupPriorityMinimum: number,
  versionPriority: number,
): object {
  return {
    kind: 'APIService',
    apiVersion: apiVersionOf({ group: registrationResource.group, version: 'v1' }),
    metadata: { name: `${version}.${group}`, labels: { [managedLabel]: managed } },
    spec: { ...(group === '' ? {} : { group }), version, groupPriorityMinimum, versionPriority },
  };
}
