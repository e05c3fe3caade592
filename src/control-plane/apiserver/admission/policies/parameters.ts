/**
 * Finds the parameters of a policy binding. Models apiserver pkg/admission/plugin/policy/generic/policy_dispatcher.go
 * CollectParams.
 */

import { apiVersionOf, parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import { cloneJson } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { everyField } from '../../../../kubernetes/api/selectors/field-selector.ts';
import { compileLabelSelector } from '../../../../kubernetes/api/selectors/label-selector.ts';
import type { ParamKind, ParamRef } from '../../../../kubernetes/kinds/admissionpolicy/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { selectionOf } from '../../objects/cache/selection.ts';
import { toServed } from '../../objects/catalog/conversion.ts';
import { readThrough } from '../../objects/storage/read-through.ts';
import type { ServedResource } from '../../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from '../environment.ts';

/** An error in the configuration of a policy or binding. */
export class ConfigurationError extends Error {}

/**
 * Returns the parameters of a policy, which is evaluated once with each of them. Null stands for an evaluation without
 * parameters, if the policy has none. `namespace` is the namespace of the request. Throws ConfigurationError.
 */
export function* parametersOf(
  environment: AdmissionEnvironment,
  paramKind: ParamKind | undefined,
  paramRef: ParamRef | undefined,
  namespace: string,
): Flow<readonly (AnyObject | null)[]> {
  if (paramKind === undefined || paramRef === undefined) return [null];
  const served = servedOf(environment, paramKind);
  const scope = namespaceOf(served, paramRef, namespace);
  const found =
    paramRef.selector === undefined
      ? yield* named(environment, served, scope, paramRef.name ?? '')
      : selected(environment, served, scope, paramRef);
  if (found.length === 0 && paramRef.parameterNotFoundAction === 'Deny') {
    throw new ConfigurationError('no params found for policy binding with `Deny` parameterNotFoundAction');
  }
  return found;
}

function servedOf({ catalog }: AdmissionEnvironment, { apiVersion = '', kind = '' }: ParamKind): ServedResource {
  const version = parseApiVersion(apiVersion);
  const info = version === undefined ? undefined : catalog.registry.kind({ ...version, kind });
  const served = info === undefined ? undefined : catalog.served(info);
  if (served === undefined) throw new ConfigurationError(`paramKind kind \`${apiVersion}, Kind=${kind}\` not known`);
  return served;
}

function namespaceOf({ info }: ServedResource, paramRef: ParamRef, namespace: string): string {
  const { namespace: named = '' } = paramRef;
  if (!info.isNamespaced) {
    if (named === '') return '';
    throw new ConfigurationError('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  }
  if (named !== '' || namespace !== '') return named === '' ? namespace : named;
  throw new ConfigurationError(
    'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
  );
}

function* named(
  environment: AdmissionEnvironment,
  served: ServedResource,
  namespace: string,
  name: string,
): Flow<readonly AnyObject[]> {
  const found = yield* readThrough(environment, served.info, namespace, name);
  return found === undefined ? [] : [shown(served, found)];
}

function selected(
  { cache }: AdmissionEnvironment,
  served: ServedResource,
  namespace: string,
  { selector }: ParamRef,
): readonly AnyObject[] {
  const found: AnyObject[] = [];
  const selection = selectionOf(namespace, '', compileLabelSelector(selector), everyField);
  cache.scan(served.stored, selection, null, (entry) => {
    found.push(shown(served, entry.object));
    return true;
  });
  return found;
}

/** Returns a stored object in the version that the policy names as its paramKind. */
function shown(served: ServedResource, object: AnyObject): AnyObject {
  return object.apiVersion === apiVersionOf(served.info) ? object : toServed(served, cloneJson(object));
}
