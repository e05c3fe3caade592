/**
 * Finds the leases of clients that have expired. The store sends no message for that, so it shows in an entry of the
 * log, or in a watch that sees a key of the lease go away.
 */

import { isProgram, isSpawned } from './places.ts';
import type { RunEvent, RunMessage } from './run-message.ts';

interface HeldLease {
  readonly client: string;
  readonly keys: Set<string>;
}

/** Returns an event for each lease that nobody asked to end, about the client that held it. */
export function expiries(messages: readonly RunMessage[]): readonly RunEvent[] {
  const leases = new Map<string, HeldLease>();
  const leaseOfKey = new Map<string, string>();
  const writtenAt = new Map<string, number>();
  const events: RunEvent[] = [];
  for (const { number, atMs, from, to, type, parts, answers = 0 } of messages) {
    for (const part of parts) {
      const { name } = part;
      if (part.type === 'renewal' && (isProgram(to) || isSpawned(to)) && !leases.has(name))
        leases.set(name, { client: to, keys: new Set() });
      // A key that somebody asks to delete says nothing about its lease any more.
      if (part.type === 'write' && part.isDeletion) leaseOfKey.delete(name);
      // Only the reply tells which of several candidates has written a key.
      if (part.type === 'written') {
        const write = messages[answers - 1]?.parts.find((asked) => asked.name === name);
        const [lease = ''] = write?.type === 'write' ? write.holders : [];
        leaseOfKey.set(name, lease);
        writtenAt.set(name, part.revision);
        leases.get(lease)?.keys.add(name);
      }
      // A watch can show a deletion after the reply to the write that has created the key again.
      const isDeletion =
        part.type === 'event' && part.action === 'deleted' && part.revision > (writtenAt.get(name) ?? 0);
      const ended = part.type === 'revocation' ? name : isDeletion ? (leaseOfKey.get(name) ?? '') : '';
      if (isDeletion) leaseOfKey.delete(name);
      const held = leases.get(ended);
      if (held === undefined) continue;
      leases.delete(ended);
      if (isProgram(from) || type === 'end') continue;
      const text = `loses ${lossText(ended, held)}: it has expired`;
      events.push({ after: number - 1, atMs, about: held.client, text });
    }
  }
  return events;
}

function lossText(lease: string, { keys: [key] }: HeldLease): string {
  const [, type, name] = /^(lock|election)\/(.+)\/[^/]+$/.exec(key ?? '') ?? /^(election)\/(.+)$/.exec(key ?? '') ?? [];
  if (type !== undefined) return `the ${type} ${name}`;
  return key === undefined ? lease : `${lease} of ${key}`;
}
