/**
 * The data behind the kubelet's HTTP endpoints ("pages"), such as `/pods`, `/metrics` and `/stats/summary`. pages.ts
 * renders them from this interface.
 */

import type { WallMs } from '../../../base/brand.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { UsageSummary } from '../../../kubernetes/protocol/kubelet.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { KubeletLimits } from '../limits.ts';
import type { NodeDescription } from './node-object.ts';

export interface PageSource {
  readonly node: NodeDescription;
  readonly limits: KubeletLimits;
  readonly startedAtMs: WallMs;
  /** The pods, with their statuses as this kubelet knows them. */
  pods(): readonly Pod[];
  /** How often the runtime was called, by the type of the call. */
  runtimeCalls(): ReadonlyMap<string, number>;
  usage(): Flow<UsageSummary>;
}
