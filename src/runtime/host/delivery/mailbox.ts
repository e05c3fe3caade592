/**
 * The bounded mailbox of an actor. For a built-in actor, a stop goes first and statuses go next, so that it can fail
 * over under load. A spawned actor gets everything in the order of its arrival, and stashes what it cannot handle yet.
 * The limit is only a safeguard, because the credit windows of the links keep a mailbox far below it
 * (docs/reference/actors.md, Mailboxes and back-pressure).
 */
import { RingBuffer } from '../../../base/ring-buffer.ts';
import type { InputBody } from '../../actor/input.ts';
import { mailboxBytesMax, mailboxInputsMax } from '../../actor/limits.ts';
import { Stash } from '../../actor/stash.ts';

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
  /** The link in whose window the input counts, or null, as for inputs that the host made itself. */
  readonly link: InboundLink | null;
  readonly bytes: number;
}

/** Holds the waiting inputs of one actor. */
export class Mailbox {
  /** Stashed messages do not count in the windows of their links, because replies must be able to pass them. */
  readonly stash = new Stash<InputBody>();
  readonly #keepsOrder: boolean;
  readonly #messages = new RingBuffer<Queued>(mailboxInputsMax);
  /** The statuses among the messages whose watches have not ended, by the watched path. */
  #statuses: Map<string, Set<Queued>> | undefined;
  #supervision: Queued[] = [];
  #stop: Queued | null = null;
  /** The bytes of the queued messages that count in no window. */
  #ownBytes = 0;

  constructor(keepsOrder: boolean) {
    this.#keepsOrder = keepsOrder;
  }

  /** The number of inputs that `shift` has not returned yet. */
  get length(): number {
    return this.#messages.length + this.#supervision.length + (this.#stop === null ? 0 : 1);
  }

  /** True if further tells, asks and subscriptions must be refused. */
  get isOverLimit(): boolean {
    return this.#ownBytes + this.stash.bytes >= mailboxBytesMax;
  }

  /** Adds an input to the lane for its type. Returns false if the lane is full. */
  push(queued: Queued): boolean {
    const { input } = queued;
    const { type } = input;
    if (queued.link === null && !this.#messages.isFull()) this.#ownBytes += queued.bytes;
    if (type !== 'stop' && type !== 'watched' && type !== 'reconfigured') return this.#messages.push(queued);
    if (this.#keepsOrder && type !== 'reconfigured' && this.#messages.push(queued)) {
      if (type === 'watched') this.#noteStatus(input.path, queued);
    } else if (type === 'stop') this.#stop ??= queued;
    else this.#supervision.push(queued);
    return true;
  }

  #noteStatus(path: string, queued: Queued): void {
    this.#statuses ??= new Map();
    this.#statuses.set(path, (this.#statuses.get(path) ?? new Set<Queued>()).add(queued));
  }

  #forgetStatus(path: string, queued: Queued): void {
    const others = this.#statuses?.get(path);
    if (others?.delete(queued) === true && others.size === 0) this.#statuses?.delete(path);
  }

  /** Drops the waiting reports of a watch that has ended. A later watch of the path must not get them. */
  dropWatched(path: string): void {
    const isOfWatch = ({ input }: Queued): boolean => input.type === 'watched' && input.path === path;
    this.#supervision = this.#supervision.filter((queued) => !isOfWatch(queued));
    this.#statuses?.delete(path);
  }

  /** Returns the next input, or undefined if there is none. */
  peek(): Queued | undefined {
    if (this.#stop !== null || this.#supervision.length > 0) return this.#stop ?? this.#supervision[0];
    for (let next = this.#messages.at(0); next !== undefined; next = this.#messages.at(0)) {
      if (next.input.type !== 'watched' || this.#statuses?.get(next.input.path)?.has(next) === true) return next;
      this.#messages.shift();
    }
    return undefined;
  }

  /** Removes the input that `peek` has returned. */
  remove(next: Queued): void {
    if (next.link === null) this.#ownBytes -= next.bytes;
    this.stash.inputBytes = next.bytes;
    if (next === this.#stop) this.#stop = null;
    else if (this.#supervision.length > 0) this.#supervision.shift();
    else this.#messages.shift();
    if (next.input.type === 'watched') this.#forgetStatus(next.input.path, next);
  }

  /** Removes and returns the next input, or undefined if there is none. */
  shift(): Queued | undefined {
    const next = this.peek();
    if (next !== undefined) this.remove(next);
    return next;
  }
}
