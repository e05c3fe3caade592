/**
 * Runs the steps of a script (tells, asks, spawns and so on) through the public actor API, on behalf of an actor or the
 * test program of the stress workload `actors`. It notes every send and receipt in the journal, against which the
 * runtime's guarantees are checked.
 */
import { isDeepStrictEqual } from 'node:util';
import type { AskFailedError, StreamEndedError } from '../../../../runtime/actor/failure.ts';
import type { ActorRef } from '../../../../runtime/spawned/define-actor.ts';
import type { Note, Verb } from '../../core/actors/journal.ts';
import type { Script, Step } from '../../core/actors/script.ts';
import { payloadOf } from './payloads.ts';

/** Identifies a message in the journal. */
export interface Stamp {
  readonly sender: string;
  readonly sequence: number;
}

export interface Message extends Stamp {
  readonly script: Script;
  readonly payload?: readonly [number: number, value: object];
  /** For a stream. */
  readonly count?: number;
}

export interface Reply extends Stamp {
  readonly to: Stamp;
  readonly index: number;
}

/** What differs between an actor and the program. */
export interface Stage {
  /** Null if the program has no handle for the path. */
  readonly actor: (path: string) => ActorRef | null;
  readonly spawn: (path: string, thread: string | null, id: string) => Promise<unknown>;
  readonly sleep: (durationMs: number) => Promise<void>;
  readonly note: (note: Note) => void;
  /** Runs a step that only an actor has. */
  readonly act: (step: Step) => void;
  /** Takes the subscription of a watch. */
  readonly keep: (watch: { unsubscribe(): void }) => void;
}

const options = { timeoutMs: 300 };

export class Player {
  readonly #name: string;
  readonly #stage: Stage;
  #sequence = 0;

  constructor(name: string, stage: Stage) {
    this.#name = name;
    this.#stage = stage;
  }

  /** Runs the steps up to the first one that waits at once. Returns a Promise only if there is such a step. */
  run(script: Script): Promise<void> | undefined {
    for (const [index, step] of script.entries()) {
      const waiting = this.#step(step);
      if (waiting !== undefined) return waiting.then(() => this.run(script.slice(index + 1)));
    }
    return undefined;
  }

  stamp(verb: Verb, to: string): Stamp {
    const sequence = this.#next();
    this.#stage.note({ type: 'sent', verb, sequence, to });
    return { sender: this.#name, sequence };
  }

  received(verb: Verb, { sender, sequence, payload }: Message, inProgress = 0): void {
    const isAltered = payload !== undefined && !isDeepStrictEqual(payload[1], payloadOf(payload[0]));
    this.#stage.note({ type: 'received', verb, sender, sequence, inProgress, isAltered });
  }

  spawn(path: string, thread: string | null): Promise<void> {
    return this.#call('spawn', path, (id) => this.#stage.spawn(path, thread, id));
  }

  #next(): number {
    this.#sequence += 1;
    return this.#sequence;
  }

  #step(step: Step): Promise<void> | undefined {
    if (step.type === 'sleep') return this.#stage.sleep(step.ms);
    if (step.type === 'spawn') return this.spawn(step.to, step.thread);
    if (!('to' in step)) return void this.#stage.act(step);
    const ref = this.#stage.actor(step.to);
    if (ref === null) return undefined;
    if (step.type === 'stop') return this.#call('stop', step.to, () => ref.stop());
    if (step.type === 'ask') return this.#ask(ref, step.handler, step.script);
    if (step.type === 'send') return this.#send(ref, step.script);
    if (step.type === 'tell') this.#tell(ref, step.script, step.payload);
    if (step.type === 'flood') for (let count = 0; count < step.count; count += 1) this.#tell(ref, [], 0);
    if (step.type === 'stream') this.#subscribe(ref, step.count);
    if (step.type === 'watch') this.#watch(ref);
    return undefined;
  }

  #tell(ref: ActorRef, script: Script, number: number): void {
    const value = payloadOf(number);
    ref.tell('tell', { script, payload: [number, value], ...this.stamp('tell', ref.name) } satisfies Message);
    Object.assign(value, { isChangedAfterwards: true });
  }

  #send(ref: ActorRef, script: Script): Promise<void> {
    const stamp = this.stamp('send', ref.name);
    return ref.send('send', { script, ...stamp } satisfies Message, options).then(
      () => this.#ended(stamp, 'done'),
      (error: AskFailedError) => this.#failed(stamp, error),
    );
  }

  #ask(ref: ActorRef, handler: string, script: Script): Promise<void> {
    const stamp = this.stamp('ask', ref.name);
    return ref.ask(handler, { script, ...stamp } satisfies Message, options).then(
      (reply) => this.#ended(stamp, this.#replied('reply', stamp, reply as Reply) ? 'done' : 'wrong'),
      (error: AskFailedError) => this.#failed(stamp, error),
    );
  }

  #subscribe(ref: ActorRef, count: number): void {
    const stamp = this.stamp('subscribe', ref.name);
    let missing = count;
    ref.stream$('items', { script: [], count, ...stamp } satisfies Message).subscribe({
      next: (item) => (missing -= this.#replied('item', stamp, item as Reply) ? 1 : 0),
      error: ({ reason }: StreamEndedError) => this.#ended(stamp, reason),
      complete: () => this.#ended(stamp, missing === 0 ? 'done' : 'wrong'),
    });
  }

  #watch(ref: ActorRef): void {
    const { note, keep } = this.#stage;
    const watch = this.#next();
    note({ type: 'watching', watch, path: ref.name });
    keep(ref.status$.subscribe((status) => note({ type: 'status', watch, status })));
  }

  /** Returns whether a reply or an item belongs to the request. */
  #replied(verb: Verb, request: Stamp, { sender, sequence, to, index }: Reply): boolean {
    this.#stage.note({ type: 'received', verb, sender, sequence, request: request.sequence, index });
    return to.sender === request.sender && to.sequence === request.sequence;
  }

  #ended({ sequence }: Stamp, code: string): void {
    this.#stage.note({ type: 'outcome', sequence, code });
  }

  #failed({ sequence }: Stamp, { failure: { code, definite } }: AskFailedError): void {
    this.#stage.note({ type: 'outcome', sequence, code, definite });
  }

  async #call(call: 'spawn' | 'stop', path: string, run: (id: string) => Promise<unknown>): Promise<void> {
    const id = `${call} ${this.#next()} of ${this.#name}`;
    this.#stage.note({ type: 'calling', call, id, path });
    const result = await run(id).then(
      () => 'done' as const,
      ({ message }: Error) => (/exists already|already in use/.test(message) ? 'taken' : 'failed'),
    );
    this.#stage.note({ type: 'returned', id, result });
  }
}
