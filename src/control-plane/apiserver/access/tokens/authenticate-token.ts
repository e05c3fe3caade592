/**
 * Authenticates the tokens of service accounts. The signature of each token is verified once. Each request checks that
 * the token has not expired, and that its account and the object that it is bound to still exist. If the current state
 * of the cache does not contain them, the cache is brought up to date before the token is refused. Models kubernetes
 * pkg/serviceaccount/{jwt,claims}.go.
 */

import { parseTimestamp } from '../../../../base/time.ts';
import { signatureAlgorithms } from '../../../../kubernetes/ports/crypto-port.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { User } from '../../objects/calls/user.ts';
import { awaitBarrier, waitForCache } from '../../objects/storage/store-client.ts';
import type { AccessEnvironment } from '../environment.ts';
import {
  issuerOf,
  readClaims,
  serviceAccountGroups,
  serviceAccountUser,
  type TokenClaims,
  type TokenObject,
  type TokenSubject,
} from './claims.ts';
import { parseToken } from './json-web-token.ts';

export interface VerifiedToken {
  readonly user: User;
  /** The requested audiences for which the token is valid. Not empty. */
  readonly audiences: readonly string[];
}

/** A token stays valid for this time after the deletionTimestamp of its account or bound object. */
const deletionLeewayMs = 60_000;
const extraPrefix = 'authentication.kubernetes.io/';

/** Returns the user of a token; undefined if the token is not valid for any of `audiences`. */
export function* authenticateToken(
  environment: AccessEnvironment,
  token: string,
  audiences: readonly string[],
): Flow<VerifiedToken | undefined> {
  const claims = environment.verifiedTokens.get(token) ?? (yield* verify(environment, token));
  if (claims === undefined) return undefined;
  const seconds = environment.stamp.wallMs / 1000;
  const common = audiences.filter((audience) => claims.aud.includes(audience));
  if (seconds >= claims.exp || seconds < claims.nbf || common.length === 0) return undefined;
  yield* waitForCache(environment, 0);
  if (!isAlive(environment, claims['kubernetes.io'])) {
    yield* awaitBarrier(environment);
    if (!isAlive(environment, claims['kubernetes.io'])) return undefined;
  }
  return { user: userOf(claims), audiences: common };
}

/** Returns the claims of a token; undefined if its signature is wrong. */
function* verify(environment: AccessEnvironment, token: string): Flow<TokenClaims | undefined> {
  const parsed = parseToken(token);
  const algorithm = signatureAlgorithms.find((each) => each === parsed?.header['alg']);
  if (parsed === undefined || algorithm === undefined) return undefined;
  const claims = readClaims(parsed.claims, issuerOf(environment.settings));
  if (claims === undefined || !(yield* environment.signatures.verify(parsed.signed, parsed.signature, algorithm)))
    return undefined;
  environment.verifiedTokens.add(token, claims);
  return claims;
}

/** Returns whether the account and the object that the token is bound to still exist with the same uids. */
function isAlive(environment: AccessEnvironment, subject: TokenSubject): boolean {
  const { namespace, serviceaccount, pod, secret, node } = subject;
  if (!isThere(environment, 'serviceaccounts', namespace, serviceaccount)) return false;
  if (pod !== undefined) return isThere(environment, 'pods', namespace, pod);
  if (secret !== undefined) return isThere(environment, 'secrets', namespace, secret);
  return node === undefined || isThere(environment, 'nodes', '', node);
}

function isThere(
  environment: AccessEnvironment,
  resource: string,
  namespace: string,
  { name, uid }: TokenObject,
): boolean {
  const { stored } = environment.catalog.mustServe({ group: '', version: 'v1', resource });
  const entry = environment.cache.get(stored, namespace, name);
  return entry !== undefined && entry.facts.uid === uid && !isLongDeleted(environment, entry);
}

function isLongDeleted(environment: AccessEnvironment, entry: CacheEntry): boolean {
  const { deletionTimestamp } = entry.facts;
  const deletedMs = deletionTimestamp === undefined ? undefined : parseTimestamp(deletionTimestamp);
  return deletedMs !== undefined && deletedMs + deletionLeewayMs < environment.stamp.wallMs;
}

function userOf({ jti, 'kubernetes.io': subject }: TokenClaims): User {
  const { namespace, serviceaccount, pod, node } = subject;
  const extra: Record<string, readonly string[]> = {};
  if (jti !== '') extra[`${extraPrefix}credential-id`] = [`JTI=${jti}`];
  if (node !== undefined) {
    extra[`${extraPrefix}node-name`] = [node.name];
    extra[`${extraPrefix}node-uid`] = [node.uid];
  }
  if (pod !== undefined) {
    extra[`${extraPrefix}pod-name`] = [pod.name];
    extra[`${extraPrefix}pod-uid`] = [pod.uid];
  }
  return {
    name: serviceAccountUser(namespace, serviceaccount.name),
    uid: serviceaccount.uid,
    groups: [...serviceAccountGroups(namespace), 'system:authenticated'],
    extra,
  };
}
