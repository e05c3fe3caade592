/** The state with which users are identified and their permissions are checked. */
import type { ObjectEnvironment } from '../objects/environment.ts';
import type { RbacAuthorizer } from './rbac/rbac-authorizer.ts';
import type { Signatures } from './tokens/signatures.ts';
import type { VerifiedTokens } from './tokens/verified-tokens.ts';

export interface AccessEnvironment extends ObjectEnvironment {
  readonly permissions: RbacAuthorizer;
  readonly signatures: Signatures;
  readonly verifiedTokens: VerifiedTokens;
}
