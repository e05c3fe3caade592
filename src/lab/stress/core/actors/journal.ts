/**
 * The journal of an episode, which is one random test case of the stress workload `actors`. It lists what the test
 * program and each actor incarnation have done and seen, and the runtime's guarantees are checked against it. Its
 * entries do not travel as actor messages, so the runtime cannot influence them. An entry that has caused another one
 * comes before it.
 */
import { must } from '../../../../base/assert.ts';
import type { ActorStatus } from '../../../../runtime/actor/failure.ts';
import type { ActorSettings } from './episode.ts';

export type Verb = 'tell' | 'send' | 'ask' | 'subscribe' | 'reply' | 'item';

/** A message is identified by the incarnation that sends it and by `sequence`, which counts all that this one sends. */
export type Note =
  /** `spawn` identifies the call that has spawned the actor. */
  | { readonly type: 'started'; readonly path: string; readonly spawn: string }
  /** `ready`: the factory has returned. `aborted`: its signal. `quit`: it has called `stop()`. */
  | { readonly type: 'ready' | 'aborted' | 'quit' | 'crashing' | 'hook' }
  | { readonly type: 'sent'; readonly verb: Verb; readonly sequence: number; readonly to: string }
  | {
      readonly type: 'received';
      readonly verb: Verb;
      readonly sender: string;
      readonly sequence: number;
      /** The handlers in progress, with this one. */
      readonly inProgress?: number;
      readonly isAltered?: boolean;
      /** For a reply or an item: the sequence number of the request. */
      readonly request?: number;
      readonly index?: number;
    }
  /** The end of an ask, a send or a stream. `code` is `done`, a failure code or the reason of a stream's end. */
  | { readonly type: 'outcome'; readonly sequence: number; readonly code: string; readonly definite?: boolean }
  | { readonly type: 'watching'; readonly watch: number; readonly path: string }
  | { readonly type: 'status'; readonly watch: number; readonly status: ActorStatus }
  | { readonly type: 'calling'; readonly call: 'spawn' | 'stop'; readonly id: string; readonly path: string }
  | { readonly type: 'returned'; readonly id: string; readonly result: 'done' | 'taken' | 'failed' }
  | { readonly type: 'timer'; readonly earlyMs: number }
  /** The cluster has reported a crash of this incarnation. Only in simulation. */
  | { readonly type: 'failed' };

/** `at` is the position in the journal. `atMs` is exact only in simulation. */
export type Entry<Type extends Note['type'] = Note['type']> = Note & {
  readonly type: Type;
  readonly by: string;
  readonly at: number;
  readonly atMs: number;
};

/** What faults have done during the episode. */
export interface Disturbances {
  readonly kills: boolean;
  readonly losses: boolean;
  /** Delays, pauses and clock faults. */
  readonly delays: boolean;
  /** Duplicated or reordered tells. */
  readonly datagrams: boolean;
}

export interface Call extends Omit<Entry<'calling'>, 'type'> {
  /** Infinity while it is open. */
  readonly returnedAt: number;
  readonly result: Entry<'returned'>['result'] | null;
}

export class Journal {
  readonly #settings: ReadonlyMap<string, ActorSettings>;
  readonly #byType = new Map<string, Entry[]>();
  /** The first entry of each type, by incarnation and type. */
  readonly #first = new Map<string, Entry>();
  #length = 0;

  constructor(actors: readonly ActorSettings[]) {
    this.#settings = new Map(actors.map((settings) => [settings.path, settings]));
  }

  add(by: string, note: Note, atMs: number): void {
    const entry = { by, at: this.#length, atMs, ...note } as Entry;
    const entries = this.#byType.get(note.type) ?? [];
    this.#length += 1;
    this.#byType.set(note.type, entries);
    entries.push(entry);
    if (!this.#first.has(`${by} ${note.type}`)) this.#first.set(`${by} ${note.type}`, entry);
  }

  all<Type extends Note['type']>(type: Type): readonly Entry<Type>[] {
    return (this.#byType.get(type) ?? []) as Entry<Type>[];
  }

  first<Type extends Note['type']>(incarnation: string, type: Type): Entry<Type> | undefined {
    return this.#first.get(`${incarnation} ${type}`) as Entry<Type> | undefined;
  }

  /** Returns the position of an incarnation's first entry of a type, or Infinity. */
  positionOf(incarnation: string, type: Note['type']): number {
    return this.first(incarnation, type)?.at ?? Infinity;
  }

  /** Returns whether an incarnation has not begun to end. The program never does. */
  isRunning(incarnation: string): boolean {
    return this.first(incarnation, 'aborted') === undefined;
  }

  /** The program stands for itself. */
  pathOf(incarnation: string): string {
    return this.first(incarnation, 'started')?.path ?? incarnation;
  }

  settingsOf(path: string): ActorSettings {
    return must(this.#settings.get(path), 'an actor of the episode');
  }

  incarnationsAt(path: string): readonly Entry<'started'>[] {
    return this.all('started').filter((started) => started.path === path);
  }

  calls(call: Call['call']): readonly Call[] {
    const returned = new Map(this.all('returned').map((entry) => [entry.id, entry]));
    return this.all('calling')
      .filter((entry) => entry.call === call)
      .map((entry) => {
        const { at = Infinity, result = null } = returned.get(entry.id) ?? {};
        return { returnedAt: at, result, ...entry };
      });
  }
}

/** A guarantee of docs/reference/actors.md. */
export interface Guarantee {
  readonly claim: string;
  /** The faults under which it does not hold. */
  readonly unless?: readonly (keyof Disturbances)[];
  /** It needs the exact clock of a simulation, or entries that a killed thread cannot write. */
  readonly needsSimulation?: true;
  /** It only has to hold after some time, while the actors still run. */
  readonly isEventual?: true;
  readonly violations: (journal: Journal, facts: Facts) => Iterable<string>;
}

export interface Facts extends Disturbances {
  /** Returns the number of dead letters of a message type that the cluster has reported for a path. */
  readonly deadLetters: (path: string, type: string) => number;
}
