/**
 * Carries the notes of the scripted actors of the stress workload `actors` to the journal, the log against which the
 * runtime is checked. It must bypass the runtime under test, so it uses a function call in simulation, and a
 * BroadcastChannel from real threads.
 */

import { randomUUID } from 'node:crypto';
import { BroadcastChannel, receiveMessageOnPort } from 'node:worker_threads';
import { unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import type { Note } from '../../core/actors/journal.ts';

/** `by` is the incarnation that writes. */
export type Write = (by: string, note: Note) => void;

/** The actors have a bundle of their own, with another copy of this module. */
const readersKey = Symbol.for('threemaster.journals');
const shared = globalThis as { [readersKey]?: Map<string, Write> };
const channels = new Map<string, BroadcastChannel>();

export class JournalReader {
  readonly name = `threemaster-journal-${unscoped(() => randomUUID())}`;
  readonly #write: Write;
  readonly #channel: BroadcastChannel | null;

  constructor(write: Write, isSimulated: boolean) {
    this.#write = write;
    this.#channel = isSimulated ? null : new BroadcastChannel(this.name);
    this.#channel?.addEventListener('message', (event) =>
      write(...((event as MessageEvent).data as Parameters<Write>)),
    );
    shared[readersKey] ??= new Map();
    shared[readersKey].set(this.name, (by, note) => {
      this.catchUp();
      write(by, note);
    });
  }

  /** Takes the notes that threads have posted, so that a note of this thread comes after its causes. */
  catchUp(): void {
    const channel = this.#channel as Parameters<typeof receiveMessageOnPort>[0] | null;
    if (channel === null) return;
    for (let next = receiveMessageOnPort(channel); next !== undefined; next = receiveMessageOnPort(channel))
      this.#write(...(next.message as Parameters<Write>));
  }

  close(): void {
    shared[readersKey]?.delete(this.name);
    this.#channel?.close();
  }
}

export function journalWriter(name: string): Write {
  const readers = shared[readersKey];
  if (readers !== undefined) return (by, note) => readers.get(name)?.(by, note);
  const channel = channels.get(name) ?? new BroadcastChannel(name);
  channels.set(name, channel);
  channel.unref();
  return (by, note) => channel.postMessage([by, note]);
}
