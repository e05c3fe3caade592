/**
 * Schedules the trials for a test of the user. Several sources take turns, in an order that depends on what the runs
 * have shown of the test: clients, actors that talk to each other, or pods. docs/internals/search-heuristics.md
 * describes the sources.
 */

import type { Mark } from '../../../base/marks.ts';
import type { Random } from '../../../base/random.ts';
import { clusterFaults, type Trial, type TrialStep, withNeededLayers, withoutFaults } from '../../engine/core/trial.ts';
import { drawActorFaults, drawBridges, isAmongActors, peerGroups } from './actor-faults.ts';
import { type Draft, neededMs, type RunLength } from './draft.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { FollowUps } from './follow-ups.ts';
import { noticedBy, type RareSituation } from './rare-situations.ts';
import { requestKinds, trafficKinds } from './request-kinds.ts';
import { Rules } from './rules.ts';
import {
  drawIncidents,
  drawMaintenance,
  drawOutage,
  type IncidentSources,
  maintenanceOf,
  serviceAims,
} from './service-faults.ts';
import type { Services } from './service-log.ts';
import { TacticAims } from './tactic-aims.ts';
import { outageMsOf, outlastedMaxMs, Timeouts } from './timeouts.ts';
import { inTurn } from './turns.ts';
import type { Setup } from './workload-generator.ts';

/**
 * The turn `inner` goes to the next one of the other rows, if a test of pods also has actors or clients of the
 * cluster.
 */
const turns = {
  talking: [
    'tactic', 'rounds', 'sweep', 'rounds', 'tactic', 'sweep', 'rounds', 'random',
    'sweep', 'rounds', 'tactic', 'rounds', 'sweep', 'mix', 'rounds', 'bridges',
  ],
  silent: ['tactic', 'tactic', 'sweep', 'tactic', 'random', 'tactic', 'rounds', 'sweep', 'random', 'tactic', 'mix', 'random'],
  pods: [
    'sweep', 'incidents', 'sweep', 'sweep', 'outage', 'incidents', 'sweep', 'followUp', 'sweep', 'outage',
    'inner', 'incidents', 'maintenance', 'sweep', 'followUp', 'incidents', 'outage', 'sweep', 'mix', 'incidents',
    'inner', 'sweep', 'followUp', 'outage', 'incidents', 'sweep', 'maintenance', 'quiet',
  ],
} as const; // biome-ignore format: a table

type Turn = Exclude<(typeof turns)[keyof typeof turns][number], 'inner'>;

/** Many bugs show in the first random runs, which are short. */
const randomFirst = 3;
/** The chance that rounds of partitions come with a rule, which can keep a protocol from making progress. */
const ruleChance = 0.2;
/** One of this many turns of tactics has no faults, and shows the requests under another seed. */
const quietEvery = 30;
/** A tactic adds little to a run with more faults, and its plan is costly to shrink. */
const faultsMax = 6;
/** Containers restart within seconds, so a test of pods that has not chosen its length gets this one. */
const secondsOfPods = 8;
/** The longest run for the TTLs of a test. Only a long fault makes it longer. */
const secondsMax = 60;
/** A service can also compare clocks, and `fetch` does. The search assumes such a timeout. */
const unseenTimeoutMs = 30_000;
/** The attempts to draw an incident that the test does not exclude. */
const drawsMax = 20;
const seedMax = 2 ** 31;

export class TrialScheduler implements FuzzGenerator {
  readonly isOwn = true;
  readonly #others: FuzzGenerator;
  readonly #setup: Setup;
  readonly #random: Random;
  readonly #timeouts = new Timeouts();
  readonly #rules: Rules;
  readonly #tactics: TacticAims;
  readonly #followUps = new FollowUps();
  /** The running trials of `others`, as they were before excluded faults were removed. */
  readonly #ofOthers = new Map<Trial, Trial>();
  readonly #noticed = new Set<RareSituation>();
  readonly #counts = new Map<Turn | 'all' | 'pods' | 'inner', number>();
  /** The last run without faults that had pods or clients of etcd. The names of pods depend on its seed. */
  #quiet: { readonly seed: number; readonly services: Services } | undefined;
  /** True until such a run has shown whether a test with sockets has any. */
  #awaitsQuiet: boolean;
  #peers: readonly (readonly string[])[] = [];
  #doActorsTalk = false;
  #hasSenders = false;
  #needsAllLayers = false;

  /** `others` generates the random trials. All other trials begin with `setup`. */
  constructor(others: FuzzGenerator, setup: Setup, random: Random) {
    this.#others = others;
    this.#setup = setup;
    this.#random = random;
    this.#rules = new Rules(random.copy().fork('rules'), setup.excluded, this.#timeouts);
    this.#tactics = new TacticAims(random, setup.mayLastLonger ? secondsMax : 0);
    this.#awaitsQuiet = setup.hasSockets === true;
  }

  get aims(): readonly string[] {
    const { hasSockets, zeroDowntime, excluded = [] } = this.#setup;
    if (this.#quiet?.services.pods.length === 0) return [];
    const compaction = this.#quiet?.services.pods.some(({ watches }) => watches !== undefined) ? ['compact'] : [];
    const ofServices = [...serviceAims, ...compaction, ...(zeroDowntime ? maintenanceOf(this.#setup) : [])];
    const all = hasSockets ? ofServices : this.#others.aims;
    const isOf = (aim: string, fault: string): boolean =>
      fault === 'powerFailure' ? aim === 'kill of a node' : aim.split(' ')[0] === fault;
    return all.filter((aim) => !excluded.some((fault) => isOf(aim, fault)));
  }

  get choosesLength(): boolean {
    return this.#setup.mayLastLonger === true;
  }

  get marks(): readonly Mark[] {
    return this.#setup.hasSockets ? [] : (this.#others.marks ?? []);
  }

  matters(situation: RareSituation): boolean {
    return !this.#setup.hasSockets && (this.#setup.testsCluster === true || this.#noticed.has(situation));
  }

  next(): Trial {
    const own = this.#trialOf(this.#nextTurn());
    const drawn = own === null ? this.#others.next() : withNeededLayers(own, { needsAllLayers: this.#needsAllLayers });
    const steps = this.#peers.length > 0 ? drawn.steps.map(sparingActors) : drawn.steps;
    const trial = this.#allowed({ ...drawn, steps });
    if (own === null) this.#ofOthers.set(trial, drawn);
    return trial;
  }

  learn(trial: Trial, feedback: Feedback): void {
    const { userRequests = [], hasFailed, needsAllLayers = false } = feedback;
    const drawn = this.#ofOthers.get(trial);
    if (drawn !== undefined) this.#others.learn(drawn, feedback);
    this.#ofOthers.delete(trial);
    const peers = peerGroups(feedback.actors, userRequests);
    if (peers.flat().length >= this.#peers.flat().length) this.#peers = peers;
    this.#doActorsTalk ||= userRequests.some(isAmongActors);
    this.#needsAllLayers ||= needsAllLayers;
    this.#hasSenders ||= userRequests.length > 0;
    this.#timeouts.learn(feedback.timeouts);
    for (const situation of userRequests.flatMap(noticedBy)) this.#noticed.add(situation);
    // The random trials have clusters and lengths of their own, so they cannot be repeated from their steps.
    if (this.#setup.hasSockets && drawn === undefined) this.#learnTraffic(trial, feedback);
    if (hasFailed || (trial.steps.length > 0 && !this.#tactics.knowsUsual)) return;
    const steps = clusterFaults(trial)?.steps ?? [];
    // The rules need the number of requests in a run of the usual length.
    const share = Math.min(1, this.#length().usualMs / 1_000 / Number(trial.options['seconds'])) || 1;
    const kinds = requestKinds(userRequests, feedback.actors).map((kind) => ({ ...kind, count: share * kind.count }));
    this.#rules.learn(kinds, steps);
    if (steps.reduce((sum, { times = 1 }) => sum + times, 0) <= faultsMax) this.#tactics.learn(trial, userRequests);
  }

  #learnTraffic(trial: Trial, { services, hits = [], hasFailed }: Feedback): void {
    const { seed } = trial;
    const steps = clusterFaults(trial)?.steps ?? [];
    if (services === undefined || seed === null || (hasFailed && steps.length > 0)) return;
    this.#awaitsQuiet = false;
    if (services.pods.length + services.etcdMasters.length === 0) return;
    if (steps.length === 0) this.#quiet = { seed, services };
    if (services.pods.length > 0) this.#timeouts.learn({ ofProgramMs: [], ofClientsMs: [unseenTimeoutMs] });
    this.#rules.learn(trafficKinds(services, seed), steps);
    this.#followUps.learn({ seed, steps, services, hits });
  }

  /** Counts a turn, and returns how many of them came before. */
  #count(name: Turn | 'all' | 'pods' | 'inner'): number {
    const count = this.#counts.get(name) ?? 0;
    this.#counts.set(name, count + 1);
    return count;
  }

  #nextTurn(): Turn {
    if (this.#awaitsQuiet) return 'quiet';
    if (this.#quiet !== undefined) {
      if (this.#setup.zeroDowntime && this.#count('all') % 2 === 0) return 'maintenance';
      const turn = inTurn(turns.pods, this.#count('pods'));
      if (turn !== 'inner') return turn;
      if (!this.#hasSenders && this.#peers.length === 0 && !this.#setup.testsCluster) return 'sweep';
    }
    const count = this.#count('inner') - randomFirst;
    return count < 0 ? 'random' : inTurn<Turn>(turns[this.#doActorsTalk ? 'talking' : 'silent'], count);
  }

  /** Returns null if a random trial is due, or if too little is known for another one. */
  #trialOf(turn: Turn): Trial | null {
    if (turn === 'quiet') return this.#complete({ steps: [] });
    if (turn === 'rounds' && this.#peers.length > 0) return this.#amongActors();
    if (turn === 'random' || (!this.#hasSenders && this.#quiet === undefined)) return null;
    if (turn === 'tactic')
      return this.#count(turn) % quietEvery === 0
        ? this.#fresh({ steps: [] }, this.#setup.seconds)
        : this.#tactics.next();
    const draft = this.#allowed(this.#draftOf(turn) ?? { steps: [] });
    return draft.steps.length > 0 ? this.#complete(draft) : this.#incidents();
  }

  #draftOf(turn: Turn): Draft | null {
    const length = this.#length();
    if (turn === 'incidents') return null;
    if (turn === 'followUp') return this.#followUps.next(this.#sources());
    if (turn === 'maintenance') return this.#maintenance(length);
    if (turn === 'outage') return this.#ofServices(turn, drawOutage) ?? this.#rules.sweep(length);
    if (turn === 'bridges') return this.#bridges(length) ?? this.#rules.sweep(length);
    if (turn === 'mix') return this.#rules.mix(this.#random.integer(1, 3), length);
    return (this.#count('sweep') % 2 === 1 ? this.#rules.survey(length) : null) ?? this.#rules.sweep(length);
  }

  #incidents(): Trial | null {
    for (let draws = 0; draws < drawsMax; draws += 1) {
      const draft = this.#ofServices('incidents', drawIncidents);
      if (draft !== null) return this.#complete(draft);
    }
    return null;
  }

  /** Removes the faults that the test excludes. That must come before the length of a run is chosen for its faults. */
  #allowed<Plan extends Pick<Trial, 'steps'>>(plan: Plan): Plan {
    return withoutFaults(
      plan,
      this.#setup.excluded,
      this.#quiet?.services.pods.map(({ node }) => node),
    );
  }

  /** Returns the next faults of a source for the pods of the last run without faults. Null if none is allowed. */
  #ofServices(turn: Turn, draw: typeof drawIncidents): Draft | null {
    if (this.#quiet === undefined) return null;
    const { seed, services } = this.#quiet;
    const draft = this.#allowed({ seed, steps: draw({ ...this.#sources(), services }, this.#count(turn)) });
    return draft.steps.length === 0 ? null : draft;
  }

  #maintenance({ usualMs }: RunLength): Draft | null {
    const faults = maintenanceOf(this.#setup);
    if (faults.length === 0 || !this.#quiet?.services.pods.length) return null;
    const { seed, services } = this.#quiet;
    // No service can hide the replacement of its database.
    const spared = services.pods.filter(({ isServer }) => isServer && this.#setup.zeroDowntime);
    const fault = inTurn(faults, this.#count('maintenance'));
    return { seed, steps: drawMaintenance(fault, services.pods, spared, usualMs, this.#random) };
  }

  #amongActors(): Trial {
    const random = this.#random;
    const { seconds } = this.#setup;
    const length = { usualMs: seconds * 1_000, outlastedMs: 0 };
    const peers = random.pick(this.#peers);
    const rounds = drawActorFaults(peers, length.usualMs, this.#rules.duplicates(), random);
    const { seed, steps } = this.#rules.mix(Number(random.chance(ruleChance)), length);
    return this.#fresh({ seed, steps: [...rounds, ...steps] }, seconds);
  }

  #bridges(length: RunLength): Draft | null {
    const groups = this.#peers.filter((peers) => peers.length > 2);
    const restarts = this.#rules.restarts(length);
    if (groups.length === 0 || restarts.length === 0) return null;
    return { steps: [...drawBridges(this.#random.pick(groups), length.usualMs, this.#random), ...restarts] };
  }

  #sources(): Omit<IncidentSources, 'services'> {
    return {
      length: this.#length(),
      timeouts: this.#timeouts,
      excluded: this.#setup.excluded ?? [],
      random: this.#random,
    };
  }

  /** A test that has not chosen its length runs for as long as its TTLs and its timeouts need. */
  #length(): RunLength {
    const { seconds, mayLastLonger, hasSockets } = this.#setup;
    if (!mayLastLonger) return { usualMs: seconds * 1_000, outlastedMs: (seconds * 1_000) / 2 };
    const usual = Math.max(hasSockets ? secondsOfPods : seconds, Math.min(secondsMax, this.#rules.neededSeconds));
    return { usualMs: usual * 1_000, outlastedMs: outlastedMaxMs };
  }

  #complete(draft: Draft): Trial {
    const { usualMs } = this.#length();
    return this.#fresh(
      draft,
      this.#setup.mayLastLonger ? Math.ceil(neededMs(draft.steps, usualMs) / 1_000) : usualMs / 1_000,
    );
  }

  #fresh({ seed, steps }: Draft, seconds: number): Trial {
    const { module, replicatedOptions } = this.#setup;
    // The later requests of an actor wait behind a held one, unless it has timed out and they go to another replica.
    const needsReplicas = steps.some(
      (step) => 'delay' in step && step.when?.startsWith('any actor') && outageMsOf(step) > this.#setup.seconds * 1_000,
    );
    const options = (needsReplicas ? replicatedOptions : undefined) ?? this.#setup.options;
    return {
      seed: seed ?? this.#random.integer(1, seedMax),
      subject: 'workloads',
      module,
      options: { ...options, seconds },
      steps,
    };
  }
}

/** Actors can live on a master. Only the rules duplicate their messages, because they bound the number. */
function sparingActors(step: TrialStep): TrialStep {
  return 'duplicate' in step && 'chance' in step ? { ...step, to: 'every master/store' } : step;
}
