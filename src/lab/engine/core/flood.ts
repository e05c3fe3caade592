/**
 * Detects message loops in a simulated cluster, so that `run-trial.ts` can end such a run. A high message rate alone
 * proves nothing, because a busy cluster also sends many messages. So each second has a budget, which grows with every
 * client request and every committed Raft entry.
 */

import type { Envelope } from '../../../runtime/host/delivery/envelope.ts';
import { operation } from '../../../runtime/host/delivery/envelope.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import type { Message } from '../../../store/raft/message.ts';
import type { PeerMessage } from '../../../store/replica/peer-message.ts';

/** The base budget of messages per simulated second. An idle cluster sends a few hundred. */
const freeMessages = 20_000;
/** The extra budget for each message of the test program and for each committed entry, with up to ten nodes. */
const messagesPerRequest = 20;
const messagesPerEntry = 100;
const secondMs = 1_000;

export class FloodMeter {
  readonly #scale: number;
  #beganMs = 0;
  #left = 0;
  #commit = 0;

  /** Each node watches the cluster, so more nodes cause more messages. */
  constructor(nodes: number) {
    this.#scale = Math.max(1, nodes / 10);
    this.#left = freeMessages * this.#scale;
  }

  /** Must be called for each message. Returns true if the message is one too many. */
  isFlood({ atMs, from, envelope }: SentMessage): boolean {
    if (atMs - this.#beganMs >= secondMs) {
      this.#beganMs = atMs;
      this.#left = freeMessages * this.#scale;
    }
    const raft = raftMessageOf(envelope);
    if (raft?.type === 'append' && raft.commit > this.#commit) {
      this.#left += (raft.commit - this.#commit) * messagesPerEntry * this.#scale;
      this.#commit = raft.commit;
    }
    this.#left += from.startsWith('main/') ? messagesPerRequest : -1;
    return this.#left < 0;
  }
}

/** Returns the message between replicas in an envelope, or null. */
export function raftMessageOf(envelope: Envelope): Message | null {
  if (envelope[0] !== operation.tell || envelope[4].type !== 'peer') return null;
  const message = envelope[4].message as PeerMessage | undefined;
  return message?.type === 'raft' ? message.message : null;
}
