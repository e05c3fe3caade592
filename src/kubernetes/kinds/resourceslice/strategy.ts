/** The rules for creating and changing ResourceSlices. Models kubernetes pkg/registry/resource/resourceslice. */

import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { Mutable } from '../../api/json/json.ts';
import type { DeviceTaint } from '../devices/types.ts';
import { checkedImmutable } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { ResourceSlice } from './types.ts';
import { validateSlice } from './validate.ts';

export const resourceSliceStrategy: RestStrategy<ResourceSlice> = {
  hasGeneration: true,
  fieldLabels: ['spec.nodeName', 'spec.driver'],
  unsupportedFieldMessage: (label, apiVersion) =>
    `field label not supported for ${apiVersion}, Kind=ResourceSlice: ${label}`,
  selectableFields: ({ spec }) => ({ 'spec.nodeName': spec?.nodeName ?? '', 'spec.driver': spec?.driver ?? '' }),
  prepareForCreate: ({ spec }, { wallMs }) => dateTaints(spec, wallMs),
  prepareForUpdate: ({ spec }, _old, wallMs) => dateTaints(spec, wallMs),
  validateCreate: ({ spec }) => validateSlice(spec ?? {}),
  validateUpdate: ({ spec }, old) => [
    ...validateSlice(spec ?? {}, old.spec),
    ...checkedImmutable('spec.pool.name', spec?.pool?.name, old.spec.pool.name),
    ...checkedImmutable('spec.driver', spec?.driver, old.spec.driver),
    ...checkedImmutable('spec.nodeName', spec?.nodeName, old.spec.nodeName),
  ],
};

/** Sets the time of new taints, because tolerations can be limited to a number of seconds. */
function dateTaints(spec: ResourceSlice['spec'] | undefined, wallMs: WallMs): void {
  for (const taint of spec?.devices?.flatMap(({ taints = [] }) => taints) ?? []) {
    (taint as Mutable<DeviceTaint>).timeAdded ??= timestampSeconds(wallMs);
  }
}
