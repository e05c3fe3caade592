/**
 * The built-in stress workload `actors`, which tests the actor runtime. Each operation is an episode: it spawns a
 * random tree of actors, runs scripts on them under faults of its own, and stops them. The actors note what they do in
 * a journal, which is checked against the guarantees of docs/reference/actors.md.
 */
import type { Random } from '../../../../base/random.ts';
import type { Attempt } from '../../../common/attempt.ts';
import { drawEpisode } from '../../core/actors/episode.ts';
import type { Guarantee } from '../../core/actors/journal.ts';
import { lifecycleGuarantees } from '../../core/actors/lifecycle-guarantees.ts';
import { messageGuarantees } from '../../core/actors/message-guarantees.ts';
import { Workload } from '../../workload.ts';
import { EpisodeRun } from './episode-run.ts';

const guarantees = [...messageGuarantees, ...lifecycleGuarantees];
/** Longer than the deadlines of `spawn` and `stop`, and than the longest backoff. */
const settleMs = 15_000;
/** The cluster reports dead letters once a second. */
const reportMs = 3_000;

export class Actors extends Workload {
  readonly #invariants = new Map(guarantees.map((guarantee) => [guarantee, this.invariant(guarantee.claim)]));
  readonly #fenced = this.invariant('no write of a former lock holder is accepted');
  readonly #errors = this.invariant('the calls of the program throw no error');
  readonly #runs: EpisodeRun[] = [];

  override async begin(): Promise<void> {
    for (const invariant of this.#invariants.values()) invariant.isApplied = false;
    let highest = 0;
    this.follow(`${this.prefix}/token`, ({ value }) => {
      const token = Number(value ?? highest);
      if (token < highest) this.#fenced.note(`the token ${token} was written after ${highest}`);
      highest = Math.max(highest, token);
    });
  }

  async operate(_client: number, random: Random): Promise<Attempt<unknown>> {
    // Such a payload is costly, and only real threads encode their messages.
    const hasHugePayload = !this.isSimulated && this.#runs.length === 0;
    const run = new EpisodeRun(this.cluster, drawEpisode(this.nextName(), random, hasHugePayload), this.prefix);
    this.#runs.push(run);
    this.subscriptions.add(() => run.close());
    return this.request(this.#errors, async () => {
      await run.play();
      await this.#check([run], ({ isEventual }) => isEventual === true, settleMs);
      await run.stopActors();
    });
  }

  override async judge(): Promise<void> {
    await this.#check(this.#runs, ({ isEventual }) => isEventual !== true, reportMs);
    await this.catchUp();
    for (const invariant of this.#invariants.values()) if (this.#runs.length === 0) invariant.skipAll('no episode ran');
  }

  /** Waits until some guarantees hold in the episodes, and notes the violations that remain. */
  async #check(runs: readonly EpisodeRun[], isDue: (guarantee: Guarantee) => boolean, withinMs: number): Promise<void> {
    const due = [...this.#invariants].filter(([guarantee]) => isDue(guarantee));
    let open = runs.flatMap((run) => due.map(([guarantee, invariant]) => ({ run, guarantee, invariant })));
    const violationsOf = ({ run, guarantee }: (typeof open)[number]): readonly string[] =>
      this.#exemption(run, guarantee) === null ? [...guarantee.violations(run.journal, run.facts())] : [];
    for (const { run, guarantee, invariant } of open) {
      const exemption = this.#exemption(run, guarantee);
      if (exemption === null) invariant.isApplied = true;
      else invariant.skip(exemption);
    }
    const all = open;
    await this.settle(() => {
      // What held a moment ago need not hold while the actors of an episode still run.
      open = (runs.length === 1 ? all : open).filter((each) => violationsOf(each).length > 0);
      return open.length === 0 ? null : 'a guarantee does not hold yet';
    }, withinMs);
    for (const each of open) for (const violation of violationsOf(each)) each.invariant.note(violation);
  }

  /** Returns why a guarantee is not checked in an episode, or null. */
  #exemption(run: EpisodeRun, { unless = [], needsSimulation }: Guarantee): string | null {
    if (needsSimulation === true && !this.isSimulated) return 'it needs a simulated cluster';
    const facts = run.facts();
    const fault = unless.find((disturbance) => facts[disturbance]);
    return fault === undefined
      ? null
      : `the episode had ${fault === 'datagrams' ? 'duplicates or reorderings' : fault}`;
  }
}
