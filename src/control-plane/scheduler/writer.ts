/**
 * What the scheduler and its plugins need to write to the API: a client, the fencing token of the current leadership,
 * and a clock.
 */

import type { ApiServerClient } from '../../kubernetes/client/api-client.ts';
import type { Fence, WriteCause } from '../../kubernetes/protocol/apiserver.ts';
import type { ClockReading } from '../../runtime/actor/input.ts';

export interface Writer {
  readonly api: ApiServerClient;
  /**
   * Each write contains the fence, so that the store refuses late writes of a scheduler that has lost its leadership.
   */
  readonly fence: Fence;
  readonly now: () => ClockReading;
  /** The changes that the writes react to. */
  readonly because?: WriteCause;
}
