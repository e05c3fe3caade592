/** Authenticates requests: finds the user and the groups that their credentials belong to. */

import { unauthorized } from '../../../kubernetes/api/status-errors.ts';
import type { Credentials } from '../../../kubernetes/protocol/apiserver.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { anonymousUser, authenticatedGroup, type User } from '../objects/calls/user.ts';
import type { TokenUser } from '../objects/settings.ts';
import type { AccessEnvironment } from './environment.ts';
import { authenticateToken } from './tokens/authenticate-token.ts';
import { authenticateBootstrapToken } from './tokens/bootstrap-token.ts';
import { apiAudiencesOf } from './tokens/claims.ts';

/**
 * Returns the user. A request without credentials has the user `system:anonymous`. Throws StatusError Unauthorized for
 * an unknown token.
 */
export function* authenticate(environment: AccessEnvironment, credentials: Credentials): Flow<User> {
  switch (credentials.type) {
    case 'anonymous':
      if (environment.settings.flags?.refusesAnonymous === true) throw unauthorized();
      return anonymousUser;
    case 'certificate':
    case 'component':
      return { name: credentials.user, groups: withAuthenticated(credentials.groups) };
    case 'bearer':
      return yield* authenticateBearer(environment, credentials.token);
  }
}

/** Returns the user of a token. Throws StatusError Unauthorized. */
function* authenticateBearer(environment: AccessEnvironment, token: string): Flow<User> {
  const known = staticUser(environment.settings.tokens, token);
  if (known !== undefined) return known;
  const verified = yield* authenticateToken(environment, token, apiAudiencesOf(environment.settings));
  const user = verified?.user ?? (yield* authenticateBootstrapToken(environment, token));
  if (user === undefined) throw unauthorized();
  return user;
}

/** Returns the user of a token that is in the settings. */
export function staticUser(tokens: readonly TokenUser[], token: string): User | undefined {
  const found = tokens.find((each) => isSameSecret(each.token, token));
  if (found === undefined) return undefined;
  const { user: name, uid, groups } = found;
  return uid === undefined
    ? { name, groups: withAuthenticated(groups) }
    : { name, uid, groups: withAuthenticated(groups) };
}

function withAuthenticated(groups: readonly string[]): readonly string[] {
  return groups.includes(authenticatedGroup) ? groups : [...groups, authenticatedGroup];
}

/** Compares two secrets. The time does not depend on where they differ, so that it does not help to guess a secret. */
function isSameSecret(left: string, right: string): boolean {
  let difference = left.length ^ right.length;
  for (let index = 0; index < left.length; index += 1) difference |= left.charCodeAt(index) ^ right.charCodeAt(index);
  return difference === 0;
}
