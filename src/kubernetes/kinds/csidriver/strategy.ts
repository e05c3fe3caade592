/**
 * The rules for creating and changing CSIDrivers.
 * Models kubernetes pkg/registry/storage/csidriver, pkg/apis/storage/v1/defaults.go and ValidateCSIDriver.
 */

import { at, child, duplicate, type FieldError, invalid, notSupported } from '../../api/field-error.ts';
import { setDefault } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedChoice, checkedImmutable } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** CSIDriver: the properties of a storage driver. */
export interface CSIDriver extends KubeObject {
  readonly spec?: CSIDriverSpec;
}

interface CSIDriverSpec {
  /** Whether volumes must be attached to a node before it can mount them. Default: true. */
  readonly attachRequired?: boolean;
  readonly podInfoOnMount?: boolean;
  readonly storageCapacity?: boolean;
  readonly fsGroupPolicy?: string;
  readonly volumeLifecycleModes?: readonly string[];
  readonly requiresRepublish?: boolean;
  readonly seLinuxMount?: boolean;
  readonly tokenRequests?: readonly { readonly audience: string; readonly expirationSeconds?: number }[];
  readonly serviceAccountTokenInSecrets?: boolean;
  readonly preventPodSchedulingIfMissing?: boolean;
  readonly nodeAllocatableUpdatePeriodSeconds?: number;
}

const groupPolicies = ['File', 'None', 'ReadWriteOnceWithFSType'];
const lifecycleModes = ['Persistent', 'Ephemeral'];
const expirationSecondsMin = 600;
const expirationSecondsMax = 2 ** 32;
const updatePeriodSecondsMin = 10;

export const csiDriverStrategy: RestStrategy<CSIDriver> = {
  needsVersion: true,
  hasGeneration: 'fromUpdates',
  setDefaults({ spec }, features) {
    if (spec === undefined) return;
    setDefault(spec, 'attachRequired', true);
    setDefault(spec, 'podInfoOnMount', false);
    setDefault(spec, 'storageCapacity', false);
    setDefault(spec, 'fsGroupPolicy', 'ReadWriteOnceWithFSType');
    setDefault(spec, 'volumeLifecycleModes', ['Persistent']);
    setDefault(spec, 'requiresRepublish', false);
    if (features.isEnabled('SELinuxMountReadWriteOncePod')) setDefault(spec, 'seLinuxMount', false);
    if (features.isEnabled('VolumeLimitScaling')) setDefault(spec, 'preventPodSchedulingIfMissing', false);
  },
  validate: ({ spec = {} }) => validateSpec(spec),
  validateUpdate: ({ spec = {} }, { spec: old = {} }) => [
    // The field name is misspelled in Kubernetes, too.
    ...checkedImmutable('spec.attachedRequired', spec.attachRequired, old.attachRequired),
    ...checkedImmutable('spec.volumeLifecycleModes', spec.volumeLifecycleModes, old.volumeLifecycleModes),
  ],
};

function validateSpec(spec: CSIDriverSpec): FieldError[] {
  const { volumeLifecycleModes = [], tokenRequests = [], nodeAllocatableUpdatePeriodSeconds: period } = spec;
  const errors = checkedChoice('spec.fsGroupPolicy', spec.fsGroupPolicy, groupPolicies);
  errors.push(...validateTokenRequests(tokenRequests));
  for (const mode of volumeLifecycleModes) {
    if (!lifecycleModes.includes(mode)) errors.push(notSupported('spec.volumeLifecycleModes', mode, lifecycleModes));
  }
  if (period !== undefined && period < updatePeriodSecondsMin) {
    const detail = `must be greater than or equal to ${updatePeriodSecondsMin} seconds`;
    errors.push(invalid('spec.nodeAllocatableUpdatePeriodSeconds', period, detail));
  }
  if (spec.serviceAccountTokenInSecrets !== undefined && tokenRequests.length === 0) {
    const detail = 'serviceAccountTokenInSecrets is set but no tokenRequests are specified';
    errors.push(invalid('spec.serviceAccountTokenInSecrets', spec.serviceAccountTokenInSecrets, detail));
  }
  return errors;
}

function validateTokenRequests(requests: NonNullable<CSIDriverSpec['tokenRequests']>): FieldError[] {
  const audiences = new Set<string>();
  return requests.flatMap(({ audience, expirationSeconds: seconds }, index): FieldError[] => {
    const path = at('spec.tokenRequests', index);
    if (audiences.has(audience)) return [duplicate(child(path, 'audience'), audience)];
    audiences.add(audience);
    const fieldPath = child(path, 'expirationSeconds');
    if (seconds !== undefined && seconds < expirationSecondsMin) {
      return [invalid(fieldPath, seconds, 'may not specify a duration less than 10 minutes')];
    }
    if (seconds === undefined || seconds <= expirationSecondsMax) return [];
    return [invalid(fieldPath, seconds, 'may not specify a duration larger than 2^32 seconds')];
  });
}
