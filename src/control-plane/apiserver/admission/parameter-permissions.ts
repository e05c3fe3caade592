/**
 * A user who writes an admission policy with parameters, or binds a policy to parameters, must be allowed to read the
 * parameters. Otherwise the policy could reveal them to the user. Models kubernetes
 * pkg/registry/admissionregistration/{validating,mutating}admissionpolicy{,binding}/authz.go.
 */

import { type FieldError, forbiddenField } from '../../../kubernetes/api/field-error.ts';
import { parseApiVersion } from '../../../kubernetes/api/group-version.ts';
import { equalSemantic } from '../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type {
  MutatingAdmissionPolicy,
  ParamKind,
  PolicyBinding,
} from '../../../kubernetes/kinds/admissionpolicy/types.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { decideAtOnce, isMaster } from '../access/authorization.ts';
import type { Call } from '../objects/calls/call.ts';
import type { User } from '../objects/calls/user.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from './environment.ts';

const registrationGroup = 'admissionregistration.k8s.io';

interface Parameters {
  readonly verb: 'get' | 'list';
  readonly name: string;
  readonly namespace: string;
}

/**
 * Returns the reasons why the user may not write a new or changed object. `old` is null for a new object. `call` is
 * absent for writes that the API server makes itself.
 */
export function* parametersProblems(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  call: Call | undefined,
  next: AnyObject,
  old: AnyObject | null,
): Flow<readonly FieldError[]> {
  const { group, resource } = stored.info;
  if (group !== registrationGroup || call === undefined || isMaster(call.user)) return [];
  if (resource.endsWith('admissionpolicies')) {
    return ofPolicy(environment, call.user, next as MutatingAdmissionPolicy, old as MutatingAdmissionPolicy | null);
  }
  if (!resource.endsWith('admissionpolicybindings')) return [];
  return yield* ofBinding(environment, call.user, resource, next as PolicyBinding, old as PolicyBinding | null);
}

function ofPolicy(
  environment: AdmissionEnvironment,
  user: User,
  { spec }: MutatingAdmissionPolicy,
  old: MutatingAdmissionPolicy | null,
): readonly FieldError[] {
  const paramKind = spec?.paramKind;
  if (paramKind === undefined || equalSemantic(paramKind, old?.spec?.paramKind)) return [];
  if (mayRead(environment, user, paramKind, { verb: 'get', name: '*', namespace: '*' })) return [];
  const { kind = '', apiVersion = '' } = paramKind;
  const what = `all objects of the referenced paramKind (kind=${kind}, apiVersion=${apiVersion})`;
  return [forbiddenField('spec.paramKind', `user ${shown(user)} must have "get" permission on ${what}`)];
}

function* ofBinding(
  environment: AdmissionEnvironment,
  user: User,
  resource: string,
  { spec }: PolicyBinding,
  old: PolicyBinding | null,
): Flow<readonly FieldError[]> {
  const { paramRef, policyName = '' } = spec ?? {};
  const isSame = policyName === old?.spec?.policyName && equalSemantic(paramRef, old.spec.paramRef);
  if (paramRef === undefined || isSame) return [];
  const policies = {
    group: registrationGroup,
    version: 'v1',
    resource: resource.replace('policybindings', 'policies'),
  };
  const policy = (yield* readThrough(environment, policies, '', policyName)) as MutatingAdmissionPolicy | undefined;
  const { name = '', namespace = '' } = paramRef;
  const verb = name === '' ? 'list' : 'get';
  if (mayRead(environment, user, policy?.spec?.paramKind, { verb, name, namespace })) return [];
  const detail = `user ${shown(user)} does not have "${verb}" permission on the object referenced by paramRef`;
  return [forbiddenField('spec.paramRef', detail)];
}

/**
 * Returns whether a user may read the parameters. If their kind is unknown, the user must be allowed to read
 * everything.
 */
function mayRead(
  environment: AdmissionEnvironment,
  user: User,
  paramKind: ParamKind | undefined,
  what: Parameters,
): boolean {
  const { kind = '', apiVersion = '' } = paramKind ?? {};
  const groupVersion = paramKind === undefined ? undefined : parseApiVersion(apiVersion);
  const resource =
    groupVersion === undefined ? undefined : environment.catalog.registry.kind({ ...groupVersion, kind })?.resource;
  const attributes = {
    type: 'resource',
    group: groupVersion?.group ?? '*',
    resource: resource ?? '*',
    subresource: '',
  } as const;
  return decideAtOnce(environment, user, { ...attributes, ...what }).isAllowed;
}

/** Returns a user as Go prints a pointer to user.DefaultInfo. */
function shown({ name, uid = '', groups, extra = {} }: User): string {
  const facts = Object.entries(extra).map(([key, values]) => `${key}:[${values.join(' ')}]`);
  return `&{${name} ${uid} [${groups.join(' ')}] map[${facts.sort().join(' ')}]}`;
}
