/**
 * serviceaccounts/token: issues a token for a service account. The token may be bound to a pod, a secret or a node.
 * Then it is valid only as long as that object exists. Models kubernetes
 * pkg/registry/core/serviceaccount/storage/token.go and pkg/apis/authentication/validation.
 */

import type { WallMs } from '../../../../base/brand.ts';
import { timestampSeconds } from '../../../../base/time.ts';
import { type FieldError, invalid } from '../../../../kubernetes/api/field-error.ts';
import { parseApiVersion } from '../../../../kubernetes/api/group-version.ts';
import type { Mutable } from '../../../../kubernetes/api/json/json.ts';
import { checkPathSegment } from '../../../../kubernetes/api/names.ts';
import {
  type AnyObject,
  type KubeObject,
  nameOf,
  type ObjectMeta,
  uidOf,
} from '../../../../kubernetes/api/object-meta.ts';
import { badRequest, conflict, invalidObject, notFound } from '../../../../kubernetes/api/status-errors.ts';
import { writeOptions } from '../../../../kubernetes/http/options.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { apiAudiencesOf, type TokenObject, type TokenSubject } from '../../access/tokens/claims.ts';
import { issueToken } from '../../access/tokens/issue-token.ts';
import { admitted, mutated } from '../../admission/dynamic-admission.ts';
import { bodyOf, type Call, decodeBodyAs } from '../../objects/calls/call.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { RequestEnvironment } from '../environment.ts';
import { placeInNamespace } from './create.ts';
import { readEntry } from './get.ts';

interface BoundReference {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly name?: string;
  readonly uid?: string;
}

interface TokenRequest extends KubeObject {
  readonly spec: {
    readonly audiences?: readonly string[] | null;
    readonly expirationSeconds?: number | null;
    readonly boundObjectRef?: BoundReference | null;
  };
  readonly status?: object;
}

type Bound = Partial<Pick<TokenSubject, 'pod' | 'secret' | 'node'>>;

const tokenRequestKind = { group: 'authentication.k8s.io', version: 'v1', kind: 'TokenRequest' };
const secondsDefault = 3_600;
const secondsMin = 600;
const secondsMax = 2 ** 32;

export function* handleTokenRequest(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'CreateOptions');
  const tree = bodyOf(call, tokenRequestKind);
  const sent = decodeBodyAs(environment, call, tokenRequestKind, tree, options.fieldValidation);
  const { name, namespace } = call.request;
  placeInNamespace(sent, call.served, namespace);
  const subject = { operation: 'CREATE', kind: tokenRequestKind, oldObject: null } as const;
  const object = yield* mutated(environment, call, { object: sent, ...subject });
  const request = object as TokenRequest;
  nameRequest(request, name);
  const account = (yield* readEntry(environment, call)).object;
  checkRequest(request, uidOf(account));
  yield* admitted(environment, call, { object, ...subject });
  const audiences = request.spec.audiences ?? [];
  const granted = audiences.length > 0 ? audiences : apiAudiencesOf(environment.settings);
  const seconds = request.spec.expirationSeconds ?? secondsDefault;
  const parts = boundObjects(environment, call, request.spec.boundObjectRef ?? undefined);
  const holder = { namespace, serviceaccount: factsOf(account), ...parts };
  const { wallMs } = environment.stamp;
  const { token, id } = yield* issueToken(environment, holder, granted, seconds);
  environment.audit?.annotate(call.request, 'authentication.kubernetes.io/issued-credential-id', `JTI=${id}`);
  const expirationTimestamp = timestampSeconds((wallMs + seconds * 1000) as WallMs);
  return completeJson(201, {
    ...request,
    metadata: { ...request.metadata, uid: uidOf(account), creationTimestamp: timestampSeconds(wallMs) },
    spec: {
      audiences: granted,
      expirationSeconds: seconds,
      boundObjectRef: request.spec.boundObjectRef ?? null,
    },
    status: { token, expirationTimestamp },
  });
}

/** Throws StatusError Invalid if the object contains another name than the path. */
function nameRequest({ metadata }: TokenRequest, name: string): void {
  if (metadata.name !== undefined && metadata.name !== name) {
    const error = invalid('metadata.name', metadata.name, 'must match the service account name if specified');
    throw invalidObject(tokenRequestKind, name, [error]);
  }
  (metadata as Mutable<ObjectMeta>).name = name;
}

function checkRequest({ metadata, spec }: TokenRequest, uid: string): void {
  if ((metadata.uid ?? '') !== '' && metadata.uid !== uid) {
    const cause = `the UID in the token request (${metadata.uid}) does not match the UID of the service account (${uid})`;
    throw conflict({ group: tokenRequestKind.group, resource: tokenRequestKind.kind }, metadata.name ?? '', cause);
  }
  const errors: FieldError[] = [];
  const seconds = spec.expirationSeconds ?? secondsDefault;
  if (seconds < secondsMin) {
    errors.push(invalid('spec.expirationSeconds', seconds, 'may not specify a duration less than 10 minutes'));
  }
  if (seconds > secondsMax) {
    errors.push(invalid('spec.expirationSeconds', seconds, 'may not specify a duration larger than 2^32 seconds'));
  }
  if (errors.length > 0) throw invalidObject(tokenRequestKind, '', errors);
}

/**
 * Returns the objects that the token is bound to. Throws StatusError if one of them does not exist, or has another uid
 * than the request requires.
 */
function boundObjects(environment: RequestEnvironment, call: Call, reference: BoundReference | undefined): Bound {
  if (reference === undefined) return {};
  const { apiVersion = '', kind = '' } = reference;
  const { group, version } = parseApiVersion(apiVersion) ?? { group: '', version: '' };
  switch (`${group}/${kind}`) {
    case '/Pod':
      return boundPod(environment, call, reference);
    case '/Secret':
      return { secret: factsOf(bound(environment, 'secrets', call.request.namespace, reference)) };
    case '/Node':
      return { node: factsOf(bound(environment, 'nodes', '', reference)) };
    default:
      throw badRequest(`cannot bind token to object of type ${group}/${version}, Kind=${kind}`);
  }
}

function boundPod(environment: RequestEnvironment, call: Call, reference: BoundReference): Bound {
  const { namespace, name } = call.request;
  const pod = bound(environment, 'pods', namespace, reference) as Pod;
  if ((pod.spec.serviceAccountName ?? '') !== name) {
    throw badRequest(
      `cannot bind token for serviceaccount ${JSON.stringify(name)} to pod running with different serviceaccount name.`,
    );
  }
  const { nodeName = '' } = pod.spec;
  const { stored } = environment.catalog.mustServe({ group: '', version: 'v1', resource: 'nodes' });
  const node = nodeName === '' ? undefined : environment.cache.get(stored, '', nodeName);
  return { ...(node === undefined ? {} : { node: { name: nodeName, uid: node.facts.uid } }), pod: factsOf(pod) };
}

function bound(
  environment: RequestEnvironment,
  resource: string,
  namespace: string,
  reference: BoundReference,
): AnyObject {
  const { name = '', uid = '' } = reference;
  if (name === '') throw badRequest('Name parameter required.');
  const problems = checkPathSegment(name);
  if (problems.length > 0) throw badRequest(`Name parameter invalid: ${JSON.stringify(name)}: ${problems.join(';')}`);
  const served = environment.catalog.mustServe({ group: '', version: 'v1', resource });
  const object = environment.cache.get(served.stored, namespace, name)?.object;
  if (object === undefined) throw notFound(served.info, name);
  if (uid !== '' && uid !== uidOf(object)) {
    const cause =
      `the UID in the bound object reference (${uid}) does not match the UID in record. ` +
      'The object might have been deleted and then recreated';
    throw conflict({ group: '', resource: served.info.kind }, name, cause);
  }
  return object;
}

function factsOf(object: KubeObject): TokenObject {
  return { name: nameOf(object), uid: uidOf(object) };
}
