/** The rules for creating and changing ResourceClaims. Models kubernetes pkg/registry/resource/resourceclaim. */
import type { Mutable } from '../../api/json/json.ts';
import { shareKey } from '../devices/device-key.ts';
import { checkedImmutable } from '../field-checks.ts';
import { clientMetadata, type RestStrategy } from '../rest-strategy.ts';
import { setDemandDefaults } from './defaults.ts';
import type { ResourceClaim, ResourceClaimStatus } from './types.ts';
import { validateClaimSpec } from './validate.ts';
import { validateClaimStatus } from './validate-status.ts';

export const resourceClaimStrategy: RestStrategy<ResourceClaim> = {
  keptByStatus: clientMetadata,
  setDefaults: ({ spec }) => setDemandDefaults(spec),
  prepareForStatusUpdate: forgetDevices,
  validateCreate: ({ spec }) => validateClaimSpec(spec ?? {}, 'spec'),
  // The spec is immutable, so no other errors are reported.
  validateUpdate: (next, old) => checkedImmutable('spec', next.spec, old.spec),
  validateStatusUpdate: (next, old) => validateClaimStatus(next, old),
};

/** Removes the status of devices that are no longer allocated to the claim. */
function forgetDevices({ status }: ResourceClaim, old: ResourceClaim): void {
  if (status?.devices === undefined) return;
  const kept = new Set((status.allocation?.devices?.results ?? []).map(shareKey));
  const former = new Set((old.status?.allocation?.devices?.results ?? []).map(shareKey));
  const devices = status.devices.filter((device) => kept.has(shareKey(device)) || !former.has(shareKey(device)));
  if (devices.length > 0) (status as Mutable<ResourceClaimStatus>).devices = devices;
  else delete (status as Mutable<ResourceClaimStatus>).devices;
}
