/**
 * Finds the expiries of clients' leases in a recorded run, so that its trace can show them as events. The store sends
 * no message for an expiry, so it is inferred from a Raft log entry, a refused renewal, or a watch event or reply in
 * which a key of the lease is gone.
 */

import { lockOrElectionOf } from './lock-keys.ts';
import { displayNameOf, isStore, isUser } from './participants.ts';
import { covers, type Part, type RunEvent, type RunMessage } from './run-message.ts';

interface HeldLease {
  readonly client: string;
  /** The first key that was written with it. */
  key?: string;
  /** Whether the client has held the lock or the leadership to which the key belongs. */
  hasWon?: boolean;
}

/** Returns an event for each lease that has ended against the will of its client, about that client. */
export function expiries(messages: readonly RunMessage[]): readonly RunEvent[] {
  const leases = new Leases(messages);
  for (const message of messages) leases.take(message);
  return leases.events;
}

class Leases {
  readonly events: RunEvent[] = [];
  readonly #messages: readonly RunMessage[];
  readonly #held = new Map<string, HeldLease>();
  /** The leases that their clients have asked to end, by the first such request. */
  readonly #released = new Map<number, HeldLease>();
  /** The lease of each key that nobody has asked to change since it was written, and the revision of that write. */
  readonly #keys = new Map<string, { readonly lease: string; readonly revision: number }>();
  /** The lease of the last holder of each lock and election. */
  readonly #holders = new Map<string, string>();

  constructor(messages: readonly RunMessage[]) {
    this.#messages = messages;
  }

  take(message: RunMessage): void {
    const request = this.#messages[(message.answers ?? 0) - 1];
    if (request !== undefined && message.type === 'refusal (leaseNotFound)') {
      const [{ name = '' } = {}] = request.parts;
      const released = this.#released.get(request.number);
      if (released !== undefined) this.#held.set(name, released);
      this.#end(name, message);
    }
    if (!isStore(message.from) && !isStore(message.to)) return;
    for (const part of message.parts) this.#takePart(part, message, request);
  }

  #takePart(part: Part, message: RunMessage, request: RunMessage | undefined): void {
    const { name } = part;
    const { from, to } = message;
    if (part.type === 'renewal' && request?.type !== 'renew' && isUser(to)) this.#held.set(name, { client: to });
    const held = this.#held.get(name);
    if (part.type === 'revocation' && from === held?.client) {
      this.#released.set(message.number, held);
      this.#held.delete(name);
    } else if (part.type === 'revocation' && isStore(from)) this.#end(name, message);
    else if (part.type === 'revocation') this.#end(name, message, `${displayNameOf(from)} revokes it`);
    // A key that somebody asks to delete says nothing about its lease any more.
    if (part.type === 'write' && part.isDeletion)
      for (const key of name.endsWith('*') ? this.#keys.keys() : [name]) if (covers(name, key)) this.#keys.delete(key);
    const asked = request?.parts.find((each) => each.name === name);
    const [lease = ''] = asked?.type === 'write' ? asked.holders : [];
    if (part.type === 'written') this.#written(name, lease, part.revision, asked?.text ?? '', message);
    if (part.type === 'standing' && part.isHeld) this.#won(name, lease || (this.#keys.get(name)?.lease ?? ''), message);
    const isGone =
      part.type === 'event' ? part.action === 'deleted' : part.type === 'read' && part.text.includes('does not exist');
    // A watch can show a deletion after the reply to the write that has created the key again.
    if (isGone && 'revision' in part) this.#gone(name, part.revision ?? 0, message);
  }

  /** Only the reply tells which of several candidates has written a key. */
  #written(key: string, lease: string, revision: number, request: string, reply: RunMessage): void {
    if (request.endsWith('if it does not exist')) this.#gone(key, revision, reply);
    this.#keys.delete(key);
    const held = this.#held.get(lease);
    if (held === undefined) return;
    this.#keys.set(key, { lease, revision });
    held.key ??= key;
  }

  /**
   * Notes a new holder of a lock or election. That implies that the previous holder's key, and so its lease, is gone.
   */
  #won(key: string, lease: string, reply: RunMessage): void {
    const lockOrElection = lockOrElectionOf(key) ?? '';
    const last = this.#holders.get(lockOrElection) ?? lease;
    const lastKey = this.#held.get(last)?.key ?? '';
    if (last !== lease && this.#keys.get(lastKey)?.lease === last) this.#gone(lastKey, Infinity, reply);
    this.#holders.set(lockOrElection, lease);
    const held = this.#held.get(lease);
    if (held !== undefined) Object.assign(held, { hasWon: true, key });
  }

  #gone(key: string, revision: number, message: RunMessage): void {
    const known = this.#keys.get(key);
    if (known === undefined || revision <= known.revision) return;
    this.#keys.delete(key);
    this.#end(known.lease, message);
  }

  #end(lease = '', { number, atMs }: RunMessage, reason = 'it has expired'): void {
    const held = this.#held.get(lease);
    if (held === undefined) return;
    this.#held.delete(lease);
    this.events.push({
      after: number - 1,
      atMs,
      about: held.client,
      text: `loses ${lossText(lease, held)}: ${reason}`,
    });
  }
}

function lossText(lease: string, { key, hasWon }: HeldLease): string {
  if (key === undefined) return lease;
  const lockOrElection = lockOrElectionOf(key);
  if (lockOrElection === null) return `${lease} of ${key}`;
  return hasWon ? `the ${lockOrElection}` : `its place in the queue for the ${lockOrElection}`;
}
