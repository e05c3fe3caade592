/** Issues tokens for service accounts, signed with the cluster's key. */

import { utf8 } from '../../../../base/bytes.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { newUid } from '../../objects/identity.ts';
import type { AccessEnvironment } from '../environment.ts';
import { issuerOf, serviceAccountUser, type TokenClaims, type TokenSubject } from './claims.ts';
import { completeToken, signingInput } from './json-web-token.ts';

/** Returns a token for `subject` that is valid from now on for `lifetimeSeconds`. */
export function* issueToken(
  environment: AccessEnvironment,
  subject: TokenSubject,
  audiences: readonly string[],
  lifetimeSeconds: number,
): Flow<{ readonly token: string; readonly id: string }> {
  const now = Math.floor(environment.stamp.wallMs / 1000);
  const claims: TokenClaims = {
    aud: audiences,
    exp: now + lifetimeSeconds,
    iat: now,
    iss: issuerOf(environment.settings),
    jti: newUid(environment.random),
    'kubernetes.io': subject,
    nbf: now,
    sub: serviceAccountUser(subject.namespace, subject.serviceaccount.name),
  };
  const input = signingInput(environment.settings.tokenKey, claims);
  const signature = yield* environment.signatures.sign(utf8(input));
  return { token: completeToken(input, signature), id: claims.jti };
}
