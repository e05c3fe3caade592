/**
 * Generates the trials for a test with `worker` pods or clients of etcd: rules at their requests, in turns with random
 * incidents. The names of pods depend on the seed, so a run without faults shows them, and the next trials have
 * its seed.
 */
import type { Random } from '../../../base/random.ts';
import type { FaultName } from '../../../cluster/faults/core/kinds.ts';
import type { FaultStep, FaultTrigger } from '../../../cluster/faults/core/plan.ts';
import { type Trial, withoutFaults } from '../../engine/core/trial.ts';
import type { Feedback, FuzzGenerator } from './feedback.ts';
import { type RequestKind, Rules } from './rules.ts';
import { drawIncidents, drawMaintenance, maintenanceOf, serviceAims } from './service-faults.ts';
import type { Services } from './service-log.ts';
import type { Setup } from './workload-generator.ts';

const turns = ['incidents', 'sweep', 'incidents', 'sweep', 'incidents', 'mix', 'other'] as const;
const trialsPerSeed = 20;
/** One in this many trials has a rollout or a drain. */
const maintenanceEvery = { usual: 12, zeroDowntime: 2 };
/** Containers restart and clients time out within seconds, so a test that has not chosen its length gets this one. */
const usualSeconds = 8;
const secondsMax = 60;
/** A reply after a sync takes about this long. */
const replyMs = 3;

export class ServiceGenerator implements FuzzGenerator {
  readonly isOwn = true;
  readonly #others: FuzzGenerator;
  readonly #ofOthers = new Set<Trial>();
  readonly #setup: Setup;
  readonly #random: Random;
  readonly #rules: Rules;
  /** The last run without faults. */
  #quiet: { readonly seed: Trial['seed']; readonly services: Services } | undefined;
  #needsOthers: boolean;
  #count = 0;
  #incidents = 0;

  /** `others` gets turns if the test also has actors, or clients of the cluster itself. */
  constructor(others: FuzzGenerator, setup: Setup, random: Random) {
    this.#others = others;
    this.#setup = setup;
    this.#random = random;
    this.#rules = new Rules(random.copy().fork('rules'), setup.excluded);
    this.#needsOthers = setup.testsCluster === true;
  }

  get aims(): readonly string[] {
    if (this.#quiet?.services.pods.length === 0 && this.#quiet.services.etcdMasters.length > 0) return [];
    const starts = (this.#setup.excluded ?? []).map((fault) =>
      fault === 'powerFailure' ? 'kill of a node' : `${fault} `,
    );
    const usual = serviceAims.filter((aim) => !starts.some((start) => aim.startsWith(start)));
    return this.#setup.zeroDowntime ? [...usual, ...maintenanceOf(this.#setup)] : usual;
  }

  matters(): boolean {
    return false;
  }

  next(): Trial {
    const { module, options, excluded, mayLastLonger } = this.#setup;
    const seconds = mayLastLonger
      ? Math.min(secondsMax, Math.max(usualSeconds, this.#rules.neededSeconds))
      : this.#setup.seconds;
    const base = { subject: 'workloads', module, options: { ...options, seconds } } as const;
    const turn = turns[this.#count % turns.length];
    this.#count += 1;
    if (this.#quiet === undefined || this.#count % trialsPerSeed === 0)
      return { seed: this.#random.integer(1, 2 ** 31), ...base, steps: [] };
    const { seed, services } = this.#quiet;
    if (services.pods.length + services.etcdMasters.length === 0 || (turn === 'other' && this.#needsOthers)) {
      const trial = this.#others.next();
      this.#ofOthers.add(trial);
      return trial;
    }
    const runMs = seconds * 1_000;
    const maintenance = this.#maintenanceDue();
    if (maintenance !== undefined && services.pods.length > 0)
      return { seed, ...base, steps: [drawMaintenance(maintenance, services, runMs, this.#random)] };
    const aimed = turn === 'sweep' ? this.#rules.sweep(runMs) : turn === 'mix' ? this.#rules.mix(2, runMs) : [];
    const steps =
      aimed.length > 0
        ? aimed.map((step) => this.#withTargets(step, services))
        : drawIncidents(services, this.#incidents++, runMs, this.#random);
    return withoutFaults(
      { seed, ...base, steps },
      excluded,
      services.pods.map(({ node }) => node),
    );
  }

  learn(trial: Trial, feedback: Feedback): void {
    const { services, actors, userRequests = [] } = feedback;
    this.#needsOthers ||= actors.length + userRequests.length > 0;
    if (this.#ofOthers.delete(trial)) return this.#others.learn(trial, feedback);
    if (services === undefined || trial.steps.length > 0) return;
    this.#quiet = { seed: trial.seed, services };
    this.#rules.learn(kindsOf(services), []);
  }

  #maintenanceDue(): FaultName | undefined {
    const faults = maintenanceOf(this.#setup);
    const round = this.#count / maintenanceEvery[this.#setup.zeroDowntime ? 'zeroDowntime' : 'usual'];
    return Number.isInteger(round) ? faults[(round - 1) % faults.length] : undefined;
  }

  /** The rules know pods by their positions. Half of their restarts hit the node, and so the unsynced data. */
  #withTargets(step: FaultStep, { pods }: Services): FaultStep {
    if (!('kill' in step) || !Array.isArray(step.kill)) return step;
    const target = this.#setup.excluded?.includes('powerFailure')
      ? 'name'
      : this.#random.pick(['name', 'node'] as const);
    const targetOf = (receiver: string): string | undefined =>
      /^\d+$/.test(receiver) ? pods[Number(receiver) % pods.length]?.[target] : receiver;
    return { ...step, overlap: false, kill: [...new Set(step.kill.flatMap((receiver) => targetOf(receiver) ?? []))] };
  }
}

function kindsOf({ pods, etcdMasters, requests, leaseMs }: Services): readonly RequestKind[] {
  return requests.map(({ when, count, receivers, isFileOperation }) => ({
    when: when as FaultTrigger,
    count,
    replyMs,
    ttlMs: leaseMs,
    isRead: / sends (GET|etcd (Range|Watch))\b/.test(when),
    canKillSender: when.startsWith('any pod'),
    canDuplicate: false,
    hasConnection: true,
    isFileOperation,
    receivers: [
      ...pods.flatMap(({ name }, index) => (receivers.includes(name) ? [String(index)] : [])),
      ...etcdMasters.filter((master) => receivers.includes(master)),
    ],
    peers: null,
  }));
}
