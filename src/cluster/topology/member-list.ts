/**
 * The roster: the masters of a cluster, and the phase of each master that is joining or leaving. Each change is saved
 * before it is carried out, so that the next start can finish or undo an interrupted one. Names are never reused, and
 * therefore replica ids are not, either: a replica that has lost its log must not take part under its old id.
 *
 *   joining -> promoting -> member -> leaving -> abandoned -> (removed)
 *      \___________\_____________________/________^
 */
import { BehaviorSubject, type Observable } from 'rxjs';
import { hasPart, type MasterOptions, type MasterPart, mastersOf, usualMaster } from '../options/core/control-plane.ts';
import { ClusterOptionsError } from '../options/options.ts';

/**
 * `joining`: the replica may be a learner, and has never had a vote. `promoting`: the replica may have a vote.
 * `member`: the master serves. `leaving`: the replica may still have a vote. `abandoned`: no actor of the master is
 * running, but the replica may still be a learner.
 */
export type MasterPhase = 'joining' | 'promoting' | 'member' | 'leaving' | 'abandoned';

interface RosterEntry extends MasterOptions {
  readonly name: string;
  readonly phase: MasterPhase;
  /** The master began without a vote. */
  readonly isLearner?: true;
  /** The learner has got a vote. The store knows that first, so this is saved after the change. */
  readonly isPromoted?: true;
  /** The URLs by which clients of etcd's API know the master. */
  readonly peerUrls?: readonly string[];
}

export interface NewMaster extends MasterOptions {
  readonly isLearner?: boolean;
  readonly peerUrls?: readonly string[];
}

/** The roster as it is saved. */
export interface MemberListRecord {
  readonly masters: readonly RosterEntry[];
  /** The number of the next master. */
  readonly next: number;
  /** The masters that a recovery has replaced. Absent if there was none. */
  readonly replaced?: readonly string[];
}

export function masterName(index: number): string {
  return `master-${index}`;
}

/**
 * Returns the roster of a new cluster. `first` is the number of its first master. The last masters with a store are
 * the learners.
 */
export function firstMemberList(masters: number | readonly MasterOptions[], first = 0, learners = 0): MemberListRecord {
  const all = typeof masters === 'number' ? mastersOf({ masters }) : masters;
  const stores = all.flatMap((master, index) => (hasPart(master, 'store') ? [index] : []));
  const entries = all.map(
    (master, index): RosterEntry => ({
      name: masterName(first + index),
      phase: 'member',
      ...(stores.includes(index, stores.length - learners) ? { isLearner: true } : {}),
      ...givenOptions(master),
    }),
  );
  return { masters: entries, next: first + all.length };
}

/** Returns whether these masters belong to a cluster without Kubernetes. An empty record does not say so. */
export function lacksKubernetes({ masters }: MemberListRecord): boolean {
  return masters.length > 0 && !masters.some((master) => hasPart(master, 'apiserver'));
}

export class MemberList {
  readonly #usual: MasterOptions;
  readonly #keep: (record: MemberListRecord) => Promise<void>;
  readonly #record$: BehaviorSubject<MemberListRecord>;
  #retiring: readonly string[] = [];
  /** The end of the last write. */
  #saved: Promise<void> = Promise.resolve();

  /** `keep` saves a record. It resolves when the record is as durable as the logs of the cluster. */
  constructor(record: MemberListRecord, keep: (record: MemberListRecord) => Promise<void>, kubernetes = true) {
    this.#usual = usualMaster(kubernetes);
    this.#record$ = new BehaviorSubject(record);
    this.#keep = keep;
  }

  get record(): MemberListRecord {
    return this.#record$.value;
  }

  /** Emits the current record, then each new one. */
  get record$(): Observable<MemberListRecord> {
    return this.#record$;
  }

  /** Names the masters that a recovery is about to replace. This is not saved. */
  setRetiring(names: readonly string[]): void {
    this.#retiring = names;
  }

  /** Returns whether a recovery has replaced a master, or is doing so. Such a master must not start. */
  isRetired(name: string): boolean {
    return this.#retiring.includes(name) || this.record.replaced?.includes(name) === true;
  }

  /** Returns the masters that serve, in the order in which they joined. */
  members(): string[] {
    return this.in('member');
  }

  /** Returns the masters that serve, are joining or are leaving. */
  present(): string[] {
    return this.in('joining', 'promoting', 'member', 'leaving');
  }

  /** Returns the masters whose replicas run, or should run. */
  replicas(): string[] {
    return this.present().filter((name) => this.has(name, 'store'));
  }

  /** Returns the masters that serve and have a part. */
  withPart(part: MasterPart): string[] {
    const serving = this.record.masters.filter((entry) => entry.phase === 'member' && hasPart(entry, part));
    return serving.map(({ name }) => name);
  }

  /** Returns the masters that serve and certainly have a vote. */
  voters(): string[] {
    const learners = this.learners();
    return this.withPart('store').filter((name) => !learners.includes(name));
  }

  /** Returns the masters that began without a vote, and are not known to have got one. */
  learners(): string[] {
    return this.record.masters.flatMap(({ name, isLearner, isPromoted }) => (isLearner && !isPromoted ? [name] : []));
  }

  has(name: string, part: MasterPart): boolean {
    return hasPart(this.optionsOf(name), part);
  }

  /** A master that is not listed yet has the defaults. */
  optionsOf(name: string): MasterOptions {
    return givenOptions(this.record.masters.find((entry) => entry.name === name) ?? this.#usual);
  }

  /** Returns the options of a master that joins the cluster or replaces its masters. */
  optionsOfNew(given: MasterOptions = {}): MasterOptions {
    return { ...this.#usual, ...this.#inheritedVersion(), ...givenOptions(given) };
  }

  /** Gives all masters the usual parts of this cluster, in a single write. */
  adoptUsualParts(): Promise<void> {
    return this.#change(({ masters }) => ({ masters: masters.map((entry) => ({ ...entry, ...this.#usual })) }));
  }

  in(...phases: readonly MasterPhase[]): string[] {
    return this.record.masters.flatMap(({ name, phase }) => (phases.includes(phase) ? [name] : []));
  }

  phaseOf(name: string): MasterPhase | undefined {
    return this.record.masters.find((entry) => entry.name === name)?.phase;
  }

  /** Returns whether a master with that name was removed. */
  isFormer(name: string): boolean {
    const number = /^master-(0|[1-9]\d*)$/.exec(name)?.[1];
    return number !== undefined && Number(number) < this.record.next && this.phaseOf(name) === undefined;
  }

  /** Returns whether a master founded or joined the cluster without a vote. It may have got one since. */
  beganAsLearner(name: string): boolean {
    return this.record.masters.some((entry) => entry.name === name && entry.isLearner === true);
  }

  peerUrls(name: string): readonly string[] {
    return this.record.masters.find((entry) => entry.name === name)?.peerUrls ?? [];
  }

  setPeerUrls(name: string, peerUrls: readonly string[]): Promise<void> {
    return this.#update(name, { peerUrls });
  }

  setPromoted(name: string): Promise<void> {
    return this.#update(name, { isPromoted: true });
  }

  setVersion(name: string, emulatedVersion: string): Promise<void> {
    return this.#update(name, { emulatedVersion });
  }

  /** Adds a master in the phase `joining` and returns its name. */
  async add(master: NewMaster = {}): Promise<string> {
    const { isLearner = false, peerUrls } = master;
    const { next } = this.record;
    const name = masterName(next);
    const entry: RosterEntry = {
      name,
      phase: 'joining',
      ...(isLearner ? { isLearner } : {}),
      ...(peerUrls && { peerUrls }),
      ...this.optionsOfNew(master),
    };
    await this.#change(({ masters }) => ({ masters: [...masters, entry], next: next + 1 }));
    return name;
  }

  /** Returns a name that no other master will get, whether it is used or not. */
  async reserve(): Promise<string> {
    const { next } = this.record;
    await this.#change(() => ({ next: next + 1 }));
    return masterName(next);
  }

  /** Makes a master with a reserved name the only one, in a single write. */
  async replaceAll(name: string): Promise<void> {
    await this.#change(({ masters, replaced = [] }) => ({
      masters: [{ name, phase: 'member', ...this.optionsOfNew() }],
      replaced: [...replaced, ...masters.map((entry) => entry.name)],
    }));
  }

  async set(name: string, phase: MasterPhase): Promise<void> {
    if (this.phaseOf(name) !== phase) await this.#update(name, { phase });
  }

  async remove(name: string): Promise<void> {
    await this.#change(({ masters }) => ({ masters: masters.filter((entry) => entry.name !== name) }));
  }

  /** A new master has the version of the cluster while an API server still has it, and otherwise the oldest one. */
  #inheritedVersion(): MasterOptions {
    const versions = this.withPart('apiserver').map((name) => this.optionsOf(name).emulatedVersion ?? '');
    const minorOf = (version: string): number => Number(version.split('.')[1] ?? 0);
    const [oldest = ''] = versions.sort((left, right) => minorOf(left) - minorOf(right));
    return givenOptions({ emulatedVersion: oldest });
  }

  #update(name: string, fields: Partial<RosterEntry>): Promise<void> {
    return this.#change(({ masters }) => ({
      masters: masters.map((entry) => (entry.name === name ? { ...entry, ...fields } : entry)),
    }));
  }

  /** Each write builds on the one before, because the options of a master can change while another one joins. */
  #change(changed: (record: MemberListRecord) => Partial<MemberListRecord>): Promise<void> {
    const saved = this.#saved.then(async () => {
      const record = { ...this.record, ...changed(this.record) };
      await this.#keep(record);
      this.#record$.next(record);
    });
    this.#saved = saved.catch(() => {});
    return saved;
  }
}

function givenOptions({ parts, replicas, emulatedVersion }: MasterOptions): MasterOptions {
  return { ...(parts && { parts }), ...(replicas && { replicas }), ...(emulatedVersion && { emulatedVersion }) };
}

export function replacedError(master: string): ClusterOptionsError {
  return new ClusterOptionsError(
    `${master} was replaced by a recovery. It cannot rejoin, because its log conflicts with that of the new cluster. Add a new master instead`,
  );
}
