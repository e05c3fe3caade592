/**
 * The part of an API server's state that authentication and authorization need. The functions in this folder take it as
 * their first argument.
 */
import type { ObjectEnvironment } from '../objects/environment.ts';
import type { RbacAuthorizer } from './rbac/rbac-authorizer.ts';
import type { Signatures } from './tokens/signatures.ts';
import type { VerifiedTokens } from './tokens/verified-tokens.ts';

export interface AccessEnvironment extends ObjectEnvironment {
  readonly permissions: RbacAuthorizer;
  readonly signatures: Signatures;
  readonly verifiedTokens: VerifiedTokens;
}
