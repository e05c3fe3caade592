/**
 * Generates the trials (the individual test runs) of `fuzz` for workloads, guided by coverage. A setup is a cluster
 * with a group of workloads. Each setup gets its share of the CPU time, measured in messages, and begins with short
 * runs.
 *
 * Some trials repeat an earlier run that reached new coverage, with one more fault. The run is the same up to the new
 * fault, so its messages have known numbers. Others aim at a mark, which is a named recovery path of a cluster
 * component.
 */

import { assert, must } from '../../../base/assert.ts';
import type { Mark } from '../../../base/marks.ts';
import { Random } from '../../../base/random.ts';
import type { FaultName, TargetType } from '../../../cluster/faults/core/kinds.ts';
import type { FaultStep } from '../../../cluster/faults/core/plan.ts';
import type { Trial } from '../../engine/core/trial.ts';
import { clusterFaults } from '../../engine/core/trial.ts';
import type { InjectionPoint } from './coverage.ts';
import { drawApiFaults } from './draw-api-faults.ts';
import { clusterLabels, drawCluster, hasChosenParts, withDrawnTimings } from './draw-cluster.ts';
import type { FaultChoice, TargetNames } from './draw-faults.ts';
import {
  drawChoice,
  drawFault,
  drawLasting,
  drawSteps,
  faultChoices,
  faultLabel,
  isOfActors,
  oneBehind,
  suitsMasters,
  targetType,
} from './draw-faults.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { marksIn, Steering } from './steering.ts';

/** A kind of trial, without seed and faults. */
export interface Setup extends Pick<Trial, 'module' | 'options'>, Pick<TargetNames, 'without'> {
  /** Its CPU time in relation to that of the other setups. Default: 1. */
  readonly share?: number;
  /** Its runs also get refused writes, lagging watches and relists. */
  readonly hasApiFaults?: boolean;
  /** It runs no Kubernetes, so it is only used as long as the runs of its test have needed none. */
  readonly isStoreOnly?: boolean;
  /** True for a test of the user. */
  readonly isOwn?: boolean;
  /** Null if each trial chooses its masters and learners. */
  readonly masters: number | null;
  /** Not every master has every part. */
  readonly hasChosenParts?: boolean;
  readonly nodes: number;
  /** The parts of each master, such as `store`. */
  readonly parts: readonly string[];
  /** The length of the longest runs. */
  readonly seconds: number;
  /** The test has not chosen that length. */
  readonly mayLastLonger?: boolean;
  /** The options of a run with all replicas of the store, if `options` has only one. */
  readonly replicatedOptions?: Trial['options'] | undefined;
  /** The test has `worker` pods or serves etcd's API. */
  readonly hasSockets?: boolean;
  /** The test has built-in workloads. */
  readonly testsCluster?: boolean;
  /** The test demands that no operation fails during a rollout or a drain. */
  readonly zeroDowntime?: boolean;
  /** The faults that the test need not survive. */
  readonly excluded?: readonly (FaultName | 'powerFailure')[] | undefined;
}

/** A run that has ended. */
interface KnownRun extends Pick<Feedback, 'injectionPoints'> {
  readonly trial: Trial;
  readonly marks: readonly Mark[];
  /** The number of coverage points that it reached first. */
  readonly newPointCount: number;
  /** How often a trial was made from this run. */
  draws: number;
}

/** The runs of one setup. */
interface Corpus {
  readonly setup: Setup;
  known: KnownRun[];
  /** Known after the first run. */
  clients: readonly string[];
  actors: readonly string[];
  hasChildren: boolean;
  controllers: readonly string[];
  /** How often a fault was injected at each kind of message. */
  readonly tried: Map<string, number>;
  begun: number;
  ended: number;
  messages: number;
}

/** The chance that a trial is a new one, and not an earlier run with one more fault. */
const freshChance = 0.6;
/** The first runs of a setup are new ones, and have these shares of its length. Many bugs show at once. */
const firstShares = [0.125, 0.5, 1];
/** A short run with a light load has about this many messages. */
const messagesUsual = 3_000;
const stepsMax = 25;
const seedMax = 2 ** 31;
/** The number of runs of a setup that are kept for further trials. */
const knownMax = 100;
/** Most bugs of replication need three voters, and larger clusters cost more. */
const sizes = [
  [1, 0],
  [2, 0],
  [3, 1],
  [4, 0],
  [4, 1],
  [5, 0],
  [5, 2],
] as const;
const otherSizeChance = 0.35;
/** The chance that a fault aims at the user's code, in a test with actors. */
const actorChance = 0.8;
const ownChoices = faultChoices.filter(({ target }) => target === 'client' || isOfActors(target));
const anyChild = 'random child';
/** The chance that a member has a fault until the others have converged without it. */
const lastingChance = 0.3;
/** The chance that the faults of a trial aim at a mark, or begin at one. */
const markChance = 0.5;
/**
 * Only one in this many runs of a user's test aims at a mark, because marks are in the cluster, which is not under
 * test.
 */
const ownRunsPerMark = 12;

export class WorkloadGenerator implements FuzzGenerator {
  readonly #random: Random;
  /** All setups share it, so that costly ones do not aim at marks that cheap ones reach. */
  readonly #steering: Steering;
  readonly #corpora: readonly Corpus[];
  readonly #running = new Map<Trial, Corpus>();
  #undrawn = faultChoices;
  #otherSizes = 0;
  /** Undefined until a run has shown it. */
  #needsAllLayers: boolean | undefined;

  /** Earlier setups get their first runs sooner. */
  constructor(setups: readonly Setup[], random: Random) {
    assert(setups.length > 0, 'a search needs a setup');
    const empty = { clients: [], actors: [], hasChildren: false, controllers: [], begun: 0, ended: 0, messages: 0 };
    this.#corpora = setups.map((setup) => ({ setup, known: [], tried: new Map(), ...empty }));
    this.#random = random;
    this.#steering = new Steering(random);
  }

  get aims(): readonly string[] {
    // Faults of Kubernetes make no difference to a test that uses only the store.
    const storeOnly = this.#corpora.filter(({ setup }) => setup.isStoreOnly && this.#needsAllLayers === false);
    const used = storeOnly.length > 0 ? storeOnly : this.#corpora;
    const exists: Partial<Record<TargetType, boolean>> = {
      node: used.some(({ setup }) => setup.nodes > 0),
      client: this.#corpora.some(({ setup, clients }) => !setup.isOwn || clients.length > 0),
      actor: this.#corpora.some(({ actors }) => actors.length > 0),
      child: this.#corpora.some(({ hasChildren }) => hasChildren),
      controller: used.some(({ controllers }) => controllers.length > 0),
    };
    const ofSizes = this.#corpora.some(({ setup }) => setup.masters === null) ? sizes : [];
    const faults = faultChoices
      .filter(({ target }) => exists[target] ?? true)
      .filter((choice) => used.some(({ setup }) => suitsMasters(choice, setup.parts, setup.without)))
      .map(({ fault, target }) => faultLabel(fault, target));
    const ofClusters = ofSizes.flatMap(([masters, learners]) => sizeLabels({ masters, learners }));
    return [...new Set([...faults, ...ofClusters, ...(ofSizes.length > 0 ? [...clusterLabels, 'upgrade'] : [])])];
  }

  get marks(): readonly Mark[] {
    const all = this.#corpora.flatMap(({ setup: { masters, nodes, parts } }) =>
      marksIn({ master: numbered('master', masters ?? 3), node: numbered('node', nodes), part: parts }),
    );
    return [...new Set(all)];
  }

  next(): Trial {
    const spent = this.#corpora.map((each, index) =>
      each.setup.isStoreOnly && this.#needsAllLayers !== false ? Infinity : spentBy(each, index),
    );
    const corpus = this.#corpora[spent.indexOf(Math.min(...spent))] as Corpus;
    corpus.begun += 1;
    const [best] = corpus.known.toSorted(byWorth);
    const isFresh = best === undefined || corpus.begun <= firstShares.length || this.#random.chance(freshChance);
    const trial = (isFresh ? null : this.#continued(corpus, best)) ?? this.#fresh(corpus);
    this.#running.set(trial, corpus);
    return trial;
  }

  learn(trial: Trial, feedback: Feedback): void {
    const { messages, newPoints, hasFailed, injectionPoints, clients, actors, marks = [] } = feedback;
    this.#needsAllLayers ||= feedback.needsAllLayers;
    const corpus = must(this.#running.get(trial), 'a trial was generated, and ends once');
    this.#running.delete(trial);
    corpus.ended += 1;
    corpus.messages += messages;
    if (clients.length > corpus.clients.length) corpus.clients = clients;
    corpus.actors = [...new Set([...corpus.actors, ...actors])];
    corpus.hasChildren ||= feedback.hasChildren === true;
    corpus.controllers = [...new Set([...corpus.controllers, ...(feedback.controllers ?? [])])];
    this.#steering.learn(marks);
    if (!hasFailed && injectionPoints.length > 0)
      corpus.known.push({ trial, marks, injectionPoints, newPointCount: newPoints, draws: 0 });
    if (corpus.known.length > knownMax) corpus.known = corpus.known.toSorted(byWorth).slice(0, knownMax / 2);
  }

  #fresh(corpus: Corpus): Trial {
    const { setup, begun, clients, actors } = corpus;
    const random = this.#random;
    const { module, isOwn = false, nodes, parts } = setup;
    const seconds = Math.ceil(setup.seconds * 10 * (firstShares[begun - 1] ?? 1)) / 10;
    const [masters, learners] = this.#size(begun);
    const size = { masters, learners };
    const drawn = setup.masters === null && begun > firstShares.length ? drawCluster(size, seconds, random) : null;
    const cluster = drawn?.options ?? size;
    const sized = { ...setup.options, ...(setup.masters === null ? cluster : {}), seconds };
    const options = isOwn || begun === 1 ? sized : withDrawnTimings(sized, random);
    const names = {
      master: numbered('master', setup.masters ?? cluster.masters),
      hasChosenParts: setup.hasChosenParts || hasChosenParts(cluster),
      node: numbered('node', nodes),
      part: parts,
      without: setup.without ?? [],
      client: clients,
      actor: actors,
      child: corpus.hasChildren ? [anyChild] : [],
      controller: corpus.controllers,
    };
    const draw = (): readonly FaultStep[] =>
      this.#isSteered(corpus) ? this.#steering.aim(names, seconds) : this.#drawFaults(names, isOwn, seconds);
    // The first run only has a lagging follower, because many bugs need no outage, and outages reduce the load.
    const faults = begun === 1 ? [oneBehind(seconds)] : draw();
    const steps = [...(drawn?.steps ?? []), ...faults, ...(setup.hasApiFaults ? drawApiFaults(seconds, random) : [])];
    const trial = { seed: random.integer(1, seedMax), subject: 'workloads', module, options, steps } as const;
    if (isOwn || begun === 1 || !random.chance(lastingChance)) return trial;
    const victim = random.pick(['leader', 'random master', ...names.node.slice(0, 1)]);
    const lasting = drawLasting(victim, seconds, random);
    return { ...trial, options: { ...options, liveness: true }, steps: [...steps, lasting] };
  }

  #isSteered({ setup, begun }: Corpus): boolean {
    if (setup.isOwn) return begun % ownRunsPerMark === 0;
    return begun === firstShares.length || (begun > firstShares.length && this.#random.chance(markChance));
  }

  /** Returns the number of masters, and of the learners among them. The other sizes take turns. */
  #size(begun: number): readonly [number, number] {
    if (begun <= firstShares.length || !this.#random.chance(otherSizeChance)) return [3, 0];
    this.#otherSizes += 1;
    return sizes[this.#otherSizes % sizes.length] ?? [3, 0];
  }

  /**
   * Chooses the faults of a run. One of them is new, until all have been drawn. The cluster is not the suspect in the
   * test of a user, so half of its runs have faults of its clients, and most runs if it has actors.
   */
  #drawFaults(names: TargetNames, isOwn: boolean, seconds: number): readonly FaultStep[] {
    const random = this.#random;
    const any = (): FaultChoice => must(drawChoice(names, random), 'every cluster has a master');
    const first =
      isOwn && random.chance(names.actor.length > 0 ? actorChance : 0.5)
        ? drawChoice(names, random, ownChoices)
        : undefined;
    const chosen = [first ?? any(), drawChoice(names, random, this.#undrawn) ?? any()] as const;
    const steps = drawSteps(chosen, names, seconds, random);
    const used = new Set(chosen.filter(({ fault }) => steps.some((step) => fault in step)));
    this.#undrawn = this.#undrawn.filter((choice) => !used.has(choice));
    return steps;
  }

  #continued(corpus: Corpus, known: KnownRun): Trial | null {
    known.draws += 1;
    const { trial, marks, injectionPoints } = known;
    // The new fault must come after those that are tied to a message number, or else it would change their messages.
    const last = Math.max(0, ...(clusterFaults(trial)?.steps ?? []).map(({ message = 0 }) => message));
    const later = injectionPoints.filter(({ number }) => number > last);
    if (later.length === 0 || trial.steps.length >= stepsMax) return null;
    if (last === 0 && marks.length > 0 && this.#isSteered(corpus))
      return { ...trial, steps: [...trial.steps, this.#steering.interrupt(marks)] };
    const ofActors = later.filter(({ members }) => members.some((member) => targetType(member) === 'actor'));
    const points = ofActors.length > 0 && this.#random.chance(actorChance) ? ofActors : later;
    // Append the new step, because the random choices of the earlier steps depend on their positions in the plan.
    return { ...trial, steps: [...trial.steps, this.#stepAt(points, corpus, trial)] };
  }

  /** Chooses a kind of message that had the fewest faults. Otherwise it would nearly always be a heartbeat. */
  #stepAt(points: readonly InjectionPoint[], corpus: Corpus, { options }: Trial): FaultStep {
    const { tried, setup } = corpus;
    const countOf = ({ kind }: InjectionPoint): number => tried.get(kind) ?? 0;
    const fewest = Math.min(...points.map(countOf));
    const { number, kind, members } = this.#random.pick(points.filter((point) => countOf(point) === fewest));
    tried.set(kind, fewest + 1);
    // A plan can only name the masters that exist when it begins.
    const masters = numbered('master', setup.masters ?? Number(options['masters']));
    const of = (type: TargetType): readonly string[] => members.filter((member) => targetType(member) === type);
    const master = of('master').filter((name) => masters.includes(name));
    const names = {
      master: master.length > 0 ? master : masters,
      node: of('node'),
      client: of('client'),
      actor: of('actor'),
      child: corpus.hasChildren && of('actor').length > 0 ? [anyChild] : [],
      controller: corpus.controllers.filter((name) => kind.startsWith(`controllers/${name} `)),
      part: setup.parts,
      without: setup.without ?? [],
      hasChosenParts: setup.hasChosenParts || hasChosenParts(options),
    };
    const choice = must(
      drawChoice(names, this.#random, names.actor.length > 0 ? ownChoices : faultChoices),
      'every cluster has a master',
    );
    return { message: number, ...drawFault(choice, names, Number(options['seconds']), this.#random) };
  }
}

/** Returns the size of a cluster in the words of a report. */
export function sizeLabels({ masters, learners = 0 }: Trial['options']): readonly string[] {
  return [masters === 1 ? '1 master' : `${masters} masters`, ...(learners === 0 ? [] : ['learners'])];
}

/** Sorts the runs first that have reached something new, and that were repeated less often. */
function byWorth(one: KnownRun, other: KnownRun): number {
  const worthOf = ({ newPointCount, draws }: KnownRun): number => (newPointCount + 1) / (draws + 1) ** 2;
  return worthOf(other) - worthOf(one);
}

function numbered(type: string, count: number): readonly string[] {
  return Array.from({ length: count }, (_, index) => `${type}-${index}`);
}

/** Returns the messages of a setup so far for each share, with an estimate for the runs that have not ended. */
function spentBy({ setup: { share = 1 }, begun, ended, messages }: Corpus, index: number): number {
  return ((ended === 0 ? messagesUsual : messages / ended) * begun) / share + index;
}
