/**
 * The state that `fuzz` keeps between its trials (the individual test runs). It accumulates the coverage and the faults
 * that were tried, passes feedback to the generator that chooses the next trial, and finally lists the gaps: what the
 * search has left untested.
 */

import type { FaultReport } from '../../../cluster/faults/core/report.ts';
import type { RecordedRequests } from '../../controllers/core/crash-point.ts';
import type { CrashRun } from '../../controllers/core/crash-report.ts';
import type { TrialGenerator } from '../../engine/core/generator.ts';
import { clusterFaults, layersOf, type Trial, withNeededLayers } from '../../engine/core/trial.ts';
import { undecidedOf } from '../../engine/core/violation.ts';
import { evidenceClaims, isGap } from '../../stress/core/evidence/rule.ts';
import { escapesOf, warningSeparator } from '../../stress/core/leaks.ts';
import type { Finding, StressVerdict } from '../../stress/core/verdict.ts';
import { CheckTally } from './check-tally.ts';
import type { Coverage } from './coverage.ts';
import { labelsOfCluster } from './draw-cluster.ts';
import type { FuzzGenerator, Happened } from './feedback.ts';
import type { RareSituation } from './rare-situations.ts';
import { rareSituations } from './rare-situations.ts';
import type { FuzzGaps } from './report.ts';
import { untriedNames } from './single-fault-text.ts';
import { outageMsOf, Timeouts } from './timeouts.ts';
import { sizeLabels } from './workload-generator.ts';

/** The result of one run. A run that did not end has no coverage. */
export interface FuzzResult {
  readonly verdict: StressVerdict;
  readonly needsAllLayers?: boolean;
  readonly coverage?: Coverage;
  readonly controller?: { readonly run: CrashRun; readonly requests: RecordedRequests };
}

/** A run that does not end counts as a very long one. */
const endless: Coverage = {
  messages: 1_000_000,
  points: [],
  rare: [],
  faults: [],
  injectionPoints: [],
  clients: [],
  actors: [],
};

export class Fuzzer implements TrialGenerator<Trial, FuzzResult> {
  readonly points = new Set<number>();
  readonly rare = new Set<RareSituation>();
  readonly #generator: FuzzGenerator;
  readonly #tried = new Set<string>();
  readonly #checks = new CheckTally();
  /**
   * The findings about untested things of the run that had the fewest, and those about missing progress of the best run
   * without faults.
   */
  #gaps: readonly Finding[] | undefined;
  #quietGaps: readonly Finding[] | undefined;
  readonly #workloads = new Set<string>();
  readonly #warnings = new Set<string>();
  readonly #escapes = new Set<string>();
  readonly #profiles = new Set<string>();
  readonly #runsByLayers = { all: 0, store: 0, replica: 0 };
  /** The clients and actors of the test, and the targets of all faults. */
  readonly #own = new Set<string>();
  readonly #hit = new Set<string>();
  readonly #timeouts = new Timeouts();
  #longestFaultMs = 0;
  #hasFaults = false;
  #hasController = false;

  constructor(generator: FuzzGenerator) {
    this.#generator = generator;
  }

  next(): Trial {
    return this.#generator.next();
  }

  learn(trial: Trial, { verdict, coverage = endless, controller, needsAllLayers }: FuzzResult): void {
    const known = this.points.size;
    for (const point of coverage.points) this.points.add(point);
    for (const situation of coverage.rare) this.rare.add(situation);
    for (const label of [...coverage.faults, ...sizeLabels(trial.options), ...labelsOfCluster(trial.options)])
      this.#tried.add(label);
    this.#runsByLayers[layersOf(withNeededLayers(trial, { needsAllLayers: needsAllLayers === true }))] += 1;
    for (const name of [...coverage.clients, ...coverage.actors]) this.#own.add(name);
    for (const name of coverage.targets ?? []) this.#hit.add(name);
    this.#hasFaults ||= coverage.faults.length > 0 || (controller?.run.isHit === true && trial.steps.length > 0);
    this.#hasController ||= controller !== undefined;
    this.#checks.take(verdict);
    this.#timeouts.learn(coverage.timeouts);
    const isViolated = verdict.outcome === 'violated';
    const happened = happenedIn(verdict);
    this.#longestFaultMs = Math.max(this.#longestFaultMs, longestFaultMs(trial, happened));
    if (verdict.profile !== undefined) this.#profiles.add(verdict.profile);
    for (const warning of verdict.warning?.split(warningSeparator) ?? []) this.#warnings.add(warning);
    for (const reason of escapesOf(verdict)) this.#escapes.add(reason);
    for (const { workload } of verdict.workloads) this.#workloads.add(workload);
    const hasFailed = isViolated || undecidedOf(verdict).length > 0;
    const gaps = verdict.findings.filter(isGap);
    if (!hasFailed) this.#gaps = fewer(this.#gaps, gaps);
    if (!hasFailed && trial.steps.length === 0)
      this.#quietGaps = fewer(
        this.#quietGaps,
        gaps.filter(({ claim }) => claim === evidenceClaims.work),
      );
    const newPoints = this.points.size - known;
    const requests = controller?.requests;
    const result = { hasFailed, isBrokenByFault: isViolated && coverage.faults.length > 0 };
    this.#generator.learn(trial, { ...coverage, ...result, happened, newPoints, needsAllLayers, requests });
  }

  /** Returns what the runs so far have left out. */
  gaps(needsFaults = true): FuzzGaps {
    const { aims, marks = [] } = this.#generator;
    const { all, store, replica } = this.#runsByLayers;
    const spared = this.#generator.isOwn ? [...this.#own].filter((name) => !this.#hit.has(name)).sort() : [];
    const isMissing = (situation: RareSituation): boolean =>
      !this.rare.has(situation) && this.#generator.matters?.(situation) !== false;
    const covered = this.#generator.covered?.();
    return {
      neverTried: [
        ...aims.filter((aim) => !this.#tried.has(aim)),
        ...spared.map((name) => `any fault of ${name}`),
        ...untriedNames(covered),
      ],
      ...covered,
      runsByCluster: { wholeCluster: all, storeOnly: store, singleReplica: replica },
      neverReached:
        this.#hasController || (aims.length === 0 && covered === undefined)
          ? []
          : [...rareSituations, ...marks].filter(isMissing),
      ...(this.#generator.isOwn && {
        longestFault: { ms: this.#longestFaultMs, timeoutsMs: this.#timeouts.longerThan(this.#longestFaultMs) },
      }),
      checks: this.#checks.checks(),
      profiles: [...this.#profiles],
      warnings: [...this.#warnings],
      doubts: [
        ...this.#escapes,
        ...(this.#hasFaults || !needsFaults ? [] : ['no fault was injected']),
        ...(this.#gaps?.length ? this.#gaps : (this.#quietGaps ?? [])).flatMap(({ about, details }) =>
          details.map((reason) =>
            this.#workloads.has(about)
              ? `the workload ${about} made no progress in any run; run the test with stress and without faults to see its errors. In the first run, ${reason}`
              : `${about}: ${reason}`,
          ),
        ),
      ],
    };
  }
}

function fewer(known: readonly Finding[] | undefined, gaps: readonly Finding[]): readonly Finding[] {
  return known === undefined || gaps.length < known.length ? gaps : known;
}

/** Returns the faults that took effect. The duration of each is limited to the length of the workload. */
function happenedIn({ faults, seconds }: StressVerdict): readonly Happened[] {
  return ((faults as FaultReport | undefined)?.faults ?? [])
    .filter(({ prevented, missed }) => prevented === null && missed === undefined)
    .map(({ step, fromMs, untilMs }) => ({ step, fromMs, lastedMs: Math.min(seconds * 1_000, untilMs - fromMs) }));
}

/** Returns the longest outage of a run. Kills do not count, because nobody waits for a killed process. */
function longestFaultMs(trial: Trial, happened: readonly Happened[]): number {
  const steps = clusterFaults(trial)?.steps ?? [];
  const lasted = happened.map(({ step, lastedMs }) => {
    const planned = steps[step];
    return planned === undefined || 'kill' in planned ? 0 : Math.min(lastedMs, outageMsOf(planned, lastedMs));
  });
  return Math.max(0, ...lasted);
}
