/** The rules for creating and changing ServiceAccounts. Models kubernetes pkg/registry/core/serviceaccount. */

import type { Mutable } from '../../api/json/json.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { ServiceAccount } from './types.ts';

export const serviceAccountStrategy: RestStrategy<ServiceAccount> = {
  prepareForCreate: keepSecretNames,
  prepareForUpdate: keepSecretNames,
};

/** A Secret of an account is in the same namespace, so only its name counts. */
function keepSecretNames(account: Mutable<ServiceAccount>): void {
  if (account.secrets === undefined) return;
  account.secrets = account.secrets.map(({ name }) => (name === undefined ? {} : { name }));
}
