/**
 * Reconciles one Secret of the type kubernetes.io/service-account-token. It deletes the Secret if its ServiceAccount is
 * gone, and otherwise restores missing data. A missing token comes from a TokenRequest that is bound to the Secret.
 */

import { encodeBase64 } from '../../../base/base64.ts';
import { utf8 } from '../../../base/bytes.ts';
import { annotationsOf, isBeingDeleted, nameOf, namespaceOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { Secret } from '../../../kubernetes/kinds/secret/strategy.ts';
import type { ServiceAccount } from '../../../kubernetes/kinds/serviceaccount/types.ts';
import type { Caches, ReconcileContext } from '../controller.ts';
import { mustBeAbsent, nothingToDo, type Plan, plan, remove, update } from '../plan.ts';
import { secretResource, serviceAccountResource } from '../resources.ts';

export interface TokenSecretKinds {
  readonly secrets: Secret;
  readonly accounts: ServiceAccount;
}

export const accountAnnotation = 'kubernetes.io/service-account.name';

export interface TokenSecretObserved {
  readonly secret: Secret;
  /** The name of the ServiceAccount that the Secret belongs to. */
  readonly name: string;
  readonly account: ServiceAccount | null;
}

const uidAnnotation = 'kubernetes.io/service-account.uid';

/**
 * The longest lifetime that can be requested. The token becomes invalid earlier when the Secret or the ServiceAccount
 * is deleted.
 */
const lifetimeSeconds = 2 ** 32;

const retryMs = 1_000;

export function observeTokenSecret(key: string, caches: Caches<TokenSecretKinds>): TokenSecretObserved | null {
  const secret = caches.secrets.get(key);
  if (secret === undefined || isBeingDeleted(secret)) return null;
  const name = annotationsOf(secret)[accountAnnotation] ?? '';
  return { secret, name, account: caches.accounts.get(`${namespaceOf(secret)}/${name}`) ?? null };
}

export function tokenReads({ secret, name, account }: TokenSecretObserved): readonly RequestSubject[] {
  const isOwn = account !== null && isFor(secret, account);
  if (!isOwn || (secret.data?.['token'] ?? '') !== '') return [];
  const boundObjectRef = { kind: 'Secret', apiVersion: 'v1', name: nameOf(secret), uid: uidOf(secret) };
  const body = {
    kind: 'TokenRequest',
    apiVersion: 'authentication.k8s.io/v1',
    metadata: {},
    spec: { audiences: [], expirationSeconds: lifetimeSeconds, boundObjectRef },
  };
  const target = { resource: serviceAccountResource, subresource: 'token', namespace: namespaceOf(secret), name };
  return [{ verb: 'create', ...target, body }];
}

export function reconcileTokenSecret(
  { secret, name, account }: TokenSecretObserved,
  { responses }: ReconcileContext,
  rootCertificate: string,
): Plan {
  if (account === null) {
    const absent = mustBeAbsent(serviceAccountResource, namespaceOf(secret), name, '');
    return plan([[absent], [remove(secretResource, secret)]]);
  }
  if (!isFor(secret, account)) return plan([[remove(secretResource, secret)]]);
  const [response] = responses;
  if (response !== undefined && response.type !== 'done') return plan([], { requeueAfterMs: retryMs });
  const { token = '' } =
    (response?.object as { readonly status?: { readonly token?: string } } | undefined)?.status ?? {};
  const wanted: Record<string, string> = {
    ...secret.data,
    'ca.crt': encoded(rootCertificate),
    namespace: encoded(namespaceOf(secret)),
    ...(token === '' ? {} : { token: encoded(token) }),
  };
  const isNoted = annotationsOf(secret)[uidAnnotation] === uidOf(account);
  const isComplete = Object.entries(wanted).every(([key, value]) => secret.data?.[key] === value);
  if (isNoted && isComplete) return nothingToDo;
  const annotations = { ...annotationsOf(secret), [uidAnnotation]: uidOf(account) };
  const next = { ...secret, metadata: { ...secret.metadata, annotations }, data: wanted } as Secret;
  return plan([[update(secretResource, next)]]);
}

/**
 * A ServiceAccount that was created again under the same name has another uid, and the Secret does not belong to it.
 */
function isFor(secret: Secret, account: ServiceAccount): boolean {
  const uid = annotationsOf(secret)[uidAnnotation] ?? '';
  return uid === '' || uid === uidOf(account);
}

function encoded(text: string): string {
  return encodeBase64(utf8(text));
}
