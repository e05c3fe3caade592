/**
 * Runs one episode, which is a random test case of the stress workload `actors`: a tree of actors, scripts and faults.
 * It collects the journal in which the actors note what they do, the dead letters, and the faults that have hit them.
 */
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { Subscription } from 'rxjs';
import type { Cluster } from '../../../../cluster/cluster.ts';
import type { ClusterEvent } from '../../../../cluster/events.ts';
import { memberOf, parentOf } from '../../../../runtime/actor/address.ts';
import { type Episode, program } from '../../core/actors/episode.ts';
import { type Disturbances, type Facts, Journal } from '../../core/actors/journal.ts';
import { JournalReader, journalWriter } from './journal-channel.ts';
import { Player } from './player.ts';
import { spawnOptions } from './spawning.ts';

const disturbanceOf: Readonly<Record<string, keyof Disturbances>> = {
  kill: 'kills',
  killed: 'kills',
  restarted: 'kills',
  isolate: 'losses',
  partition: 'losses',
  partitioned: 'losses',
  drop: 'losses',
  duplicate: 'datagrams',
  reorder: 'datagrams',
};

export class EpisodeRun {
  readonly journal: Journal;
  readonly #cluster: Cluster;
  readonly #episode: Episode;
  readonly #roots: readonly string[];
  readonly #reader: JournalReader;
  readonly #player: Player;
  readonly #watches = new Subscription();
  readonly #events: Subscription;
  readonly #disturbances = { kills: false, losses: false, delays: false, datagrams: false };
  readonly #deadLetters = new Map<string, number>();

  /** `lock` is the name of the lock and the prefix of the keys. */
  constructor(cluster: Cluster, episode: Episode, lock: string) {
    const { actors } = episode;
    const module = pathToFileURL(createRequire(import.meta.url).resolve('#workers/scripted-actor'));
    this.#cluster = cluster;
    this.#episode = episode;
    this.#roots = actors.map(({ path }) => path).filter((path) => parentOf(path) === undefined);
    this.journal = new Journal(actors);
    const isSimulated = cluster.inspection.universe !== null;
    this.#reader = new JournalReader((by, note) => this.journal.add(by, note, cluster.nowMs()), isSimulated);
    this.#events = cluster.inspection.events$.subscribe((event) => this.#take(event, isSimulated));
    const args = { journal: this.#reader.name, lock, actors };
    const write = journalWriter(args.journal);
    this.#player = new Player(program, {
      actor: (path) => (cluster.inspection.spawned().includes(memberOf(path)) ? cluster.actor(path) : null),
      spawn: (path, thread, id) => cluster.spawn(memberOf(path), module, spawnOptions(args, path, thread, id)),
      sleep: (durationMs) => cluster.sleep(durationMs),
      note: (note) => {
        const isStop = note.type === 'calling' && note.call === 'stop';
        // An actor of a paused cluster cannot stop, so it is killed.
        if (isStop && cluster.inspection.faults.isClusterPaused) this.#disturbed('kill', [note.path]);
        write(program, note);
      },
      act: () => {},
      keep: (watch) => this.#watches.add(watch),
    });
  }

  /** Spawns the top-level actors, and resolves when the scripts of the program and the faults have ended. */
  async play(): Promise<void> {
    const { scripts, faults: steps } = this.#episode;
    await Promise.all(this.#roots.map((path) => this.#player.spawn(path, this.journal.settingsOf(path).thread)));
    const faults = steps.length === 0 ? null : this.#cluster.faults.run({ steps });
    await Promise.all([faults, ...scripts.map((script) => this.#player.run(script))]);
  }

  async stopActors(): Promise<void> {
    this.#watches.unsubscribe();
    await Promise.all(this.#roots.map((to) => this.#player.run([{ type: 'stop', to }])));
  }

  /** Completes the journal, and returns what else is known so far. */
  facts(): Facts {
    this.#reader.catchUp();
    return { deadLetters: (path, type) => this.#deadLetters.get(`${path} ${type}`) ?? 0, ...this.#disturbances };
  }

  close(): void {
    this.#watches.unsubscribe();
    this.#events.unsubscribe();
    this.#reader.close();
  }

  #take(event: ClusterEvent, isSimulated: boolean): void {
    if (event.type === 'deadLetters') {
      const key = `${event.to} ${event.messageType}`;
      this.#deadLetters.set(key, (this.#deadLetters.get(key) ?? 0) + event.count);
    } else if (event.type === 'actorFailed' && isSimulated) this.#failed(event.fault.path);
    else if (event.type === 'faultBegan' || event.type === 'faultHealed') this.#disturbed(event.fault, event.targets);
    else if (event.type === 'partitioned') this.#disturbed(event.type, event.groups.flat());
    else if ('name' in event) this.#disturbed(event.type, [event.name]);
  }

  /** A simulation reports a crash in the step in which the signal is aborted, unless the actor has seen it coming. */
  #failed(path: string): void {
    const { journal } = this;
    const aborted = journal.all('aborted').findLast(({ by }) => journal.pathOf(by) === path);
    const atMs = this.#cluster.nowMs();
    if (aborted !== undefined && (aborted.atMs === atMs || journal.first(aborted.by, 'crashing') !== undefined))
      journal.add(aborted.by, { type: 'failed' }, atMs);
  }

  /** The faults of masters, nodes and other episodes do not count, but those of the program and of threads do. */
  #disturbed(fault: string, targets: readonly string[]): void {
    const isHit = (name: string): boolean =>
      this.#roots.includes(memberOf(name)) || /^(program|cluster|thread\..*)$/.test(name);
    if (!targets.some(isHit)) return;
    this.#disturbances.delays = true;
    this.#disturbances[disturbanceOf[fault] ?? 'delays'] = true;
  }
}
