/** The rules for creating and changing DeviceTaintRules. Models kubernetes pkg/registry/resource/devicetaintrule. */
import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { Mutable } from '../../api/json/json.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedDriver, checkedLabel, checkedPool } from '../devices/checks.ts';
import type { DeviceTaint } from '../devices/types.ts';
import { validateTaint } from '../resourceslice/validate-device.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** DeviceTaintRule: a taint for all devices that a selector matches. */
interface DeviceTaintRule extends KubeObject {
  readonly spec?: {
    readonly deviceSelector?: { readonly driver?: string; readonly pool?: string; readonly device?: string };
    readonly taint?: DeviceTaint;
  };
}

export const deviceTaintRuleStrategy: RestStrategy<DeviceTaintRule> = {
  hasGeneration: true,
  prepareForCreate: (rule, { wallMs }) => dateTaint(rule, wallMs),
  prepareForUpdate: (rule, _old, wallMs) => dateTaint(rule, wallMs),
  validate({ spec }) {
    const { driver, pool, device } = spec?.deviceSelector ?? {};
    return [
      ...(driver === undefined ? [] : checkedDriver('spec.deviceSelector.driver', driver)),
      ...(pool === undefined ? [] : checkedPool('spec.deviceSelector.pool', pool)),
      ...(device === undefined ? [] : checkedLabel('spec.deviceSelector.device', device)),
      ...validateTaint(spec?.taint ?? {}, 'spec.taint'),
    ];
  },
};

function dateTaint({ spec }: DeviceTaintRule, wallMs: WallMs): void {
  if (spec?.taint !== undefined) (spec.taint as Mutable<DeviceTaint>).timeAdded ??= timestampSeconds(wallMs);
}
