/**
 * Observes a store replica. Its behaviour is unchanged, but its state is read after each turn. This provides the
 * journal of committed changes, the leader of each term, and the marks of rare paths.
 */
import { type StoreState, storeMachine } from '../../../../actors/store/step-machine.ts';
import type { StepMachine } from '../../../../src/runtime/actor/actor.ts';
import type { Effect } from '../../../../src/runtime/actor/effect.ts';
import type { DiskCommand } from '../../../../src/runtime/ports/disk-port.ts';
import { everyKey } from '../../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../../src/store/mvcc/key-value.ts';
import type { WatcherId } from '../../../../src/store/mvcc/watcher.ts';
import type { Replica } from '../../../../src/store/replica/replica.ts';
import {
  decodeSegmentLengths,
  segmentLengthsFile,
  watermarkFile,
} from '../../../../src/store/replica/segment-lengths.ts';
import type { StoreStatus } from '../../../../src/store/replica/store-request.ts';
import type { Evidence } from './evidence.ts';
import { changeOf, type Journal } from './journal.ts';
import { KeepAlives } from './keep-alives.ts';
import { ReadLeases } from './read-leases.ts';

interface Listening {
  watcher: WatcherId;
  lastIndex: number;
}

export class Tap {
  readonly #journal: Journal;
  readonly #evidence: Evidence;
  readonly #nowMs: () => number;
  readonly #listening = new Map<Replica, Listening>();
  /** The hash of the state after each entry, from the replica that applied it first. */
  readonly #hashes = new Map<number, number>();
  readonly #leaders = new Map<number, number>();
  readonly #readLeases: ReadLeases;
  readonly #keepAlives = new KeepAlives();
  /** Bytes that each incarnation of a replica has written to its segments. */
  readonly #written = new WeakMap<StoreState, Map<number, number>>();
  /** Called with the id of a replica that has read its log. */
  onRunning: (id: number) => void = () => {};
  /** Last known status of each replica that ever ran, by its id. */
  readonly statuses = new Map<number, StoreStatus>();

  constructor(journal: Journal, evidence: Evidence, nowMs: () => number) {
    this.#journal = journal;
    this.#evidence = evidence;
    this.#nowMs = nowMs;
    this.#readLeases = new ReadLeases(evidence);
  }

  /** The behaviour of the store with this tap on it. */
  behaviour(): StepMachine<never, StoreState> {
    const { init, step, flush } = storeMachine;
    return {
      init,
      step: (state, input) => {
        this.#keepAlives.take(state, input as never, this.#nowMs());
        this.#readLeases.take(state, input as never, this.#nowMs());
        const effects = step(state, input as never);
        this.#checkLengths(state, effects);
        if (state.running === null && input.type === 'io') this.#noteRepair(effects);
        return effects;
      },
      flush: (state, stamp) => {
        const effects = flush?.(state, stamp) ?? [];
        this.#checkLengths(state, effects);
        if (state.running === null) return effects;
        this.#noteInstall(effects);
        // As it was before this turn, in which it may have learned that it was deposed.
        const status = this.statuses.get(state.running.replica.id);
        if (status !== undefined) this.#evidence.violations.push(...this.#keepAlives.check(state, status, effects));
        this.#readLeases.check(state, effects, this.#nowMs());
        this.#listen(state.running.replica);
        return effects;
      },
    } as StepMachine<never, StoreState>;
  }

  /** Only the torn end of a segment is cut off. */
  #noteRepair(effects: readonly Effect[]): void {
    const isCut = effects.some((effect) => effect.type === 'io' && (effect.command as DiskCommand).type === 'truncate');
    if (isCut) this.#evidence.marks.add('torn tail cut');
  }

  /**
   * What is noted of the length of the log stands behind what it counts: otherwise a crash between the two would look
   * like a loss.
   */
  #checkLengths(state: StoreState, effects: readonly Effect[]): void {
    const written = this.#written.get(state) ?? new Map<number, number>();
    this.#written.set(state, written);
    for (const effect of effects) {
      const command = effect.type === 'io' ? (effect.command as DiskCommand) : null;
      if (command?.type !== 'create' && command?.type !== 'append') continue;
      if (command.file === segmentLengthsFile || command.file === watermarkFile(state.args.id)) {
        for (const [sequence, bytes] of decodeSegmentLengths(command.bytes)) {
          if (bytes <= (written.get(sequence) ?? bytes)) continue;
          this.#evidence.violations.push(
            `segment ${sequence} is noted with ${bytes} bytes, and has ${written.get(sequence)}`,
          );
        }
        continue;
      }
      const sequence = Number(/\d+/.exec(command.file)?.[0]);
      const before = command.type === 'append' ? (written.get(sequence) ?? 0) : 0;
      written.set(sequence, before + command.bytes.length);
    }
  }

  #noteInstall(effects: readonly Effect[]): void {
    for (const { file } of replaced(effects)) {
      if (file.startsWith('snapshot-')) this.#evidence.marks.add('snapshot installed');
    }
  }

  #listen(replica: Replica): void {
    const status = replica.status();
    this.statuses.set(replica.id, status);
    this.#noteLeader(status);
    this.#compareHashes(status);
    const listening = this.#listening.get(replica) ?? this.#begin(replica, status);
    if (status.lastIndex < listening.lastIndex) this.#evidence.marks.add('log truncated');
    listening.lastIndex = status.lastIndex;
    for (;;) {
      const pulled = replica.pullWatch(listening.watcher, 1_000, 1e6);
      if (pulled === null) return;
      if (pulled.type === 'cancelled') {
        listening.watcher = this.#watch(replica, pulled.compactRevision + 1);
        continue;
      }
      this.#record(replica.id, pulled.events.map(changeOf));
      if (!pulled.more) return;
    }
  }

  #begin(replica: Replica, { compactRevision, lastIndex }: StoreStatus): Listening {
    const listening = { watcher: this.#watch(replica, Math.max(compactRevision, 1) + 1), lastIndex };
    this.#listening.set(replica, listening);
    this.onRunning(replica.id);
    return listening;
  }

  #watch(replica: Replica, from: number): WatcherId {
    return replica.watch({ range: everyKey, startRevision: from as Revision });
  }

  #record(replica: number, changes: readonly ReturnType<typeof changeOf>[]): void {
    for (let start = 0; start < changes.length;) {
      const revision = changes[start]?.revision ?? 0;
      let end = start + 1;
      while (changes[end]?.revision === revision) end += 1;
      const wrong = this.#journal.add(revision, changes.slice(start, end), this.#nowMs());
      if (wrong !== null) this.#evidence.violations.push(`replica ${replica}: ${wrong}`);
      start = end;
    }
  }

  #compareHashes({ id, hashes = [] }: StoreStatus): void {
    for (const { index, hash } of hashes) {
      if (!this.#hashes.has(index)) this.#hashes.set(index, hash);
      if (this.#hashes.get(index) !== hash) this.#evidence.violations.push(`replica ${id} differs at entry ${index}`);
    }
  }

  #noteLeader({ role, term, id }: StoreStatus): void {
    if (role !== 'leader') return;
    this.#keepAlives.noteLeader(term, this.#nowMs());
    const known = this.#leaders.get(term);
    if (known === undefined) {
      this.#leaders.set(term, id);
      this.#evidence.marks.add('leader elected');
    } else if (known !== id) this.#evidence.violations.push(`replicas ${known} and ${id} both lead in term ${term}`);
  }
}

function replaced(effects: readonly Effect[]): { readonly file: string; readonly bytes: number }[] {
  return effects.flatMap((effect) => {
    if (effect.type !== 'io') return [];
    const command = effect.command as DiskCommand;
    if (command.type !== 'replace') return [];
    return [{ file: command.file, bytes: command.chunks.reduce((total, chunk) => total + chunk.length, 0) }];
  });
}
