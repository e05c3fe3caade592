/**
 * The bounded mailbox of an actor, with three lanes: stop, supervision and messages. Higher lanes go first, and each
 * lane keeps its order. The limit is only a safeguard, because the credit windows of the links keep a mailbox far below
 * it (docs/reference/actors.md, Mailboxes and back-pressure).
 */
import { RingBuffer } from '../../base/ring-buffer.ts';
import type { InputBody } from '../actor/input.ts';
import { mailboxInputsMax } from '../actor/limits.ts';

/** The messages of one link that were consumed since its window was last refilled. */
export interface InboundLink {
  readonly peer: string;
  messages: number;
  bytes: number;
  /** Is called when the window has to be refilled, even if there is nothing else to send. */
  readonly onRefillDue?: () => void;
}

/** The number of consumed messages, or of their bytes, after which the window of a link is refilled. */
const refillMessages = 1_024;
const refillBytes = 1024 * 1024;

export function isRefillDue({ messages, bytes }: InboundLink): boolean {
  return messages >= refillMessages || bytes >= refillBytes;
}

/** Counts an input as consumed, even if it was dropped, so that the link's window is refilled. */
export function noteConsumed(link: InboundLink, bytes: number): void {
  link.messages += 1;
  link.bytes += bytes;
  if (isRefillDue(link)) link.onRefillDue?.();
}

export interface Queued {
  readonly input: InputBody;
  /** The link that brought the input, or null for inputs that the host made itself. */
  readonly link: InboundLink | null;
  readonly bytes: number;
}

/** Holds the waiting inputs of one actor. */
export class Mailbox {
  readonly #messages = new RingBuffer<Queued>(mailboxInputsMax);
  #supervision: Queued[] = [];
  #stop: Queued | null = null;

  get length(): number {
    return this.#messages.length + this.#supervision.length + (this.#stop === null ? 0 : 1);
  }

  /** Adds an input to the lane for its type. Returns false if the lane is full. */
  push(queued: Queued): boolean {
    if (queued.input.type === 'stop') {
      this.#stop ??= queued;
      return true;
    }
    const { type } = queued.input;
    if (type !== 'watched' && type !== 'reconfigured') return this.#messages.push(queued);
    this.#supervision.push(queued);
    return true;
  }

  /** Drops the waiting reports of a watch that has ended. A later watch of the path must not get them. */
  dropWatched(path: string): void {
    this.#supervision = this.#supervision.filter(({ input }) => input.type !== 'watched' || input.path !== path);
  }

  /** Removes and returns the next input, or undefined if there is none. */
  shift(): Queued | undefined {
    if (this.#stop !== null) {
      const queued = this.#stop;
      this.#stop = null;
      return queued;
    }
    return this.#supervision.shift() ?? this.#messages.shift();
  }
}
