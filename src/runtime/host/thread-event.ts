/** The type of the events that a thread reports to its cluster, whether the thread is real or simulated. */

import type { MessageKind } from '../actor/actor.ts';
import type { HostEvent } from './host-world.ts';

/** The events that a thread reports to its creator: those of its host, and messages while they are observed. */
export type ThreadEvent =
  | HostEvent
  | (MessageKind & {
      readonly type: 'messageSent';
      readonly from: string;
      readonly to: string;
      readonly operation: number;
      readonly body: string;
      readonly bytes: number;
    });
