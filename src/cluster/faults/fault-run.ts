/**
 * Runs one fault plan in the cluster's time. Each step waits for its own event and each fault for its own end, so
 * faults overlap as the plan says. Every fault that was injected is healed: at its end, when somebody ends it
 * early, when the run is aborted, or when the run fails.
 *
 * If the cluster is forked during the run, the fork runs the rest of the plan. It goes through the same steps again,
 * with the record of what has already happened.
 */

import { filter, NEVER, type Observable, ReplaySubject, Subject, Subscription, skip, take, takeUntil } from 'rxjs';
import { must } from '../../base/assert.ts';
import { Random } from '../../base/random.ts';
import type { ClusterEvent } from '../events.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';
import type { HealableFault } from '../fabric/faults.ts';
import { aimedAt } from './core/actions.ts';
import type { PlannedFaults, PlannedStep } from './core/parse-plan.ts';
import type { FaultProgress, FaultReport, InjectedFault } from './core/report.ts';
import { SeenRequests } from './core/seen-requests.ts';
import { beginsOf, momentsOf } from './core/timing.ts';
import { type Trigger } from './core/triggers.ts';
import type { FaultInjector, Injection } from './fault-injector.ts';
import { type Occurrence } from './occurrences.ts';
import { PlanWaits } from './plan-waits.ts';

export interface FaultRunSources {
  readonly plan: PlannedFaults;
  /** The number of the run in its cluster. */
  readonly number: number;
  readonly fabric: ClusterFabric;
  readonly injector: FaultInjector;
  readonly occurrences$: (trigger: Trigger, seen?: SeenRequests) => Observable<Occurrence>;
  readonly emit: (event: ClusterEvent) => void;
  /** Called when a fault begins, and when it has ended. */
  readonly onFault: (fault: FaultProgress) => void;
}

/** A fault that has begun. */
interface BegunFault {
  readonly number: number;
  readonly fromMs: number;
  readonly injection: Injection;
  /** When it ends. Null for permanent changes. */
  readonly untilMs: number | null;
}

/** A fault that is being injected, is in effect, or is being healed. */
interface OpenFault extends Pick<InjectedFault, 'fault'> {
  /** Ends the fault early when it emits. The end can come while the fault is still being injected. */
  readonly end$: Subject<unknown>;
  readonly ended: Promise<InjectedFault>;
}

type Outcome = Pick<InjectedFault, 'prevented' | 'healError' | 'missed'>;

/** One time that the anchor of a step has happened. The anchor is what the step waits for, such as its `when`. */
interface Round extends Pick<Occurrence, 'member'> {
  readonly beganMs: number;
}

const advanceEveryMs = 250;
/** How long a rollout, or a drain after its duration, may take. */
const overtimeMinutes = 5;

const notInjected: Injection = { targets: [], heal: async () => {} };

export class FaultRun {
  readonly #sources: FaultRunSources;
  readonly #waits: PlanWaits;
  readonly #faults: InjectedFault[] = [];
  /** The number of faults that have begun or could not begin. */
  #count = 0;
  readonly #startedMs: number;
  /** The rounds of each step, by the index of the step. */
  readonly #rounds = new Map<number, readonly Round[]>();
  /** The faults that have begun, by name, and the names of those that are over. */
  readonly #begun = new Map<string, BegunFault>();
  readonly #over = new Set<string>();
  readonly #open = new Map<string, OpenFault>();
  /** The indexes of the steps that have given up waiting for their message or event. */
  readonly #givenUp = new Set<number>();
  /** The requests that were sent while a step waited for one, by the index of the step. */
  readonly #seen = new Map<number, SeenRequests>();
  /** One promise for each step. It resolves when the last fault of the step has healed. */
  readonly #steps: Promise<void>[] = [];
  /** Ends all waits when it emits. */
  readonly #over$ = new Subject<void>();
  #isAborted = false;
  /** True if faults are healed before the run ends. False if the run ends because the cluster stops. */
  #heals = true;
  /** The number of steps and faults in progress, without those that wait for an event. */
  #busy = 0;
  /** The number of faults that are just being injected or healed. */
  #changing = 0;
  #cancelTimeout: () => void = () => {};
  /** The time at which steps stop waiting for their triggers. */
  #deadlineMs = 0;
  /** In a fork: when this run took over from that of the original, and the `#deadlineMs` that it had there. */
  readonly #takenOver: { readonly atMs: number; readonly deadlineMs: number } | null = null;

  /** `former` is the run that this one continues in a fork of its cluster. */
  constructor(sources: FaultRunSources, former: FaultRun | null = null) {
    this.#sources = sources;
    this.#waits = new PlanWaits(sources.fabric, sources.number, former === null ? [] : former.#waits.open());
    this.#startedMs = former === null ? sources.fabric.trueMs() : former.#startedMs;
    if (former === null) return;
    this.#takenOver = {
      atMs: sources.fabric.trueMs(),
      deadlineMs: former.#busy === 0 ? former.#deadlineMs : 0,
    };
    this.#faults.push(...former.#faults);
    this.#count = former.#count;
    for (const [step, rounds] of former.#rounds) this.#rounds.set(step, rounds);
    for (const [name, fault] of former.#begun) this.#begun.set(name, fault);
    for (const name of former.#over) this.#over.add(name);
    for (const [step, seen] of former.#seen) this.#seen.set(step, seen);
    for (const step of former.#givenUp) this.#givenUp.add(step);
  }

  get plan(): PlannedFaults {
    return this.#sources.plan;
  }

  /** True while a fault is being injected or healed. */
  get isChanging(): boolean {
    return this.#changing > 0;
  }

  /** True if a step still waits for events. */
  get needsMoments(): boolean {
    return this.plan.steps.some((step) => {
      const { anchor, index, until } = step;
      const beginsAtEvent = anchor.type === 'moment' && anchor.moment.type === 'event';
      return until?.type === 'event' || (beginsAtEvent && (this.#rounds.get(index)?.length ?? 0) < momentsOf(step));
    });
  }

  async run(): Promise<FaultReport> {
    const { plan, fabric } = this.#sources;
    this.#busy += 1;
    for (const step of plan.steps) this.#steps.push(this.#runStep(step));
    this.#setBusy(-1);
    await Promise.all(this.#steps);
    this.#cancelTimeout();
    const faults = this.#faults.toSorted((left, right) => left.fromMs - right.fromMs || left.step - right.step);
    return { seed: plan.seed, fromMs: this.#startedMs, untilMs: fabric.trueMs(), isAborted: this.#isAborted, faults };
  }

  /** Returns the faults that are in effect and have a duration. */
  lasting(): readonly HealableFault[] {
    return [...this.#open].flatMap(([name, { fault, end$, ended }]) => {
      const begun = this.#begun.get(name);
      if (begun === undefined || begun.untilMs === null) return [];
      const heal = (): Promise<InjectedFault> => {
        end$.next(null);
        return ended;
      };
      return [{ fault, targets: begun.injection.targets, untilMs: begun.untilMs, heal }];
    });
  }

  /** In a fork, ends a wait that this run had begun in the original cluster, because its timer has fired. */
  endWait(wait: string): void {
    this.#waits.end(wait);
  }

  /**
   * Heals all faults and injects no more. With `heals: false`, nothing is healed or restarted, because the cluster
   * stops.
   */
  abort({ heals = true }: { readonly heals?: boolean } = {}): void {
    this.#isAborted = true;
    this.#heals &&= heals;
    this.#over$.next();
    this.#waits.endAll();
  }

  async #runStep(step: PlannedStep): Promise<void> {
    const { anchor } = step;
    if (this.#givenUp.has(step.index)) return;
    if (anchor.type === 'moment') return this.#runAtMoments(step, anchor.moment);
    if (anchor.type === 'message') return this.#runAtMessage(step, anchor.number);
    if (anchor.type === 'step') await this.#steps[anchor.step];
    await this.#runFaults(step, 0);
  }

  async #runAtMessage(step: PlannedStep, number: number): Promise<void> {
    const { fabric } = this.#sources;
    if (this.#rounds.has(step.index)) return this.#runFaults(step, 0);
    const wasSent = await new Promise<boolean>((resolve) => {
      const cancel = fabric.afterMessage(number, () => {
        over.unsubscribe();
        resolve(true);
      });
      const over = this.#over$.pipe(take(1)).subscribe(() => {
        cancel?.();
        resolve(false);
      });
    });
    if (wasSent) return this.#runFaults(step, 0);
    this.#giveUp(step, `there was no message ${number}`);
  }

  #giveUp(step: PlannedStep, prevented: string): void {
    this.#givenUp.add(step.index);
    this.#note(step, this.#takeNumber(), { targets: [], fromMs: this.#sources.fabric.trueMs(), prevented });
  }

  /**
   * Runs a step at each occurrence of an event, up to the number of times in the plan. Ends when the plan's time for
   * waiting is over.
   */
  async #runAtMoments(step: PlannedStep, moment: Trigger): Promise<void> {
    const before = this.#rounds.get(step.index) ?? [];
    const running: Promise<void>[] = [];
    let unfinished = 0;
    const begin = (member: string | null = null): void => {
      unfinished += 1;
      const faults = this.#runFaults(step, running.length, member);
      const finish = (): void => {
        unfinished -= 1;
      };
      running.push(step.overlaps ? faults : faults.then(finish));
    };
    for (const { member } of before) begin(member);
    const seen = moment.type === 'request' ? new SeenRequests(moment, this.#seen.get(step.index)) : undefined;
    if (seen !== undefined) this.#seen.set(step.index, seen);
    let missed: string | undefined;
    const reason = await new Promise<string>((done) => {
      const moments$ = this.#sources.occurrences$(moment, seen).pipe(
        skip(before.length > 0 ? 0 : step.skip),
        filter(() => step.overlaps || unfinished === 0),
        take(momentsOf(step) - before.length),
        takeUntil(this.#over$),
      );
      const next = ({ member, disturb }: Occurrence): void => {
        const prevented = step.action.type === 'request' ? must(disturb, 'a request')(step.action) : null;
        if (prevented === null) begin(member);
        else missed = prevented;
      };
      moments$.subscribe({
        next,
        error: ({ message }: Error) => done(message),
        complete: () => done(missed ?? seen?.reason(step.skip) ?? `${moment.text} did not happen`),
      });
    });
    if (running.length === 0) this.#giveUp(step, reason);
    await Promise.all(running);
  }

  /** `round` is how often the step has run before. */
  async #runFaults(step: PlannedStep, round: number, concerned: string | null = null): Promise<void> {
    const random = new Random(this.plan.seed, 'step', step.index, round);
    const rounds = this.#rounds.get(step.index) ?? [];
    const { beganMs, member } = rounds[round] ?? { beganMs: this.#sources.fabric.trueMs(), member: concerned };
    const aimed = member === null ? step.action : aimedAt(step.action, member);
    if (rounds[round] === undefined) this.#rounds.set(step.index, [...rounds, { beganMs, member }]);
    this.#setBusy(1);
    const faults: Promise<unknown>[] = [];
    // Only the next fault has a timer, so that faults cost no memory before they begin.
    for (const [index, delayMs] of beginsOf(step, random).entries()) {
      const own = random.fork('fault');
      const name = `${step.index}/${round}/${index}`;
      if (this.#over.has(name)) continue;
      if (!this.#begun.has(name)) await this.#wait(`${name} begins`, beganMs + delayMs);
      if (this.#isAborted && !this.#begun.has(name)) continue;
      const end$ = new ReplaySubject<unknown>(1);
      const ended = this.#runFault({ ...step, action: step.turns?.[index] ?? aimed }, name, own, end$);
      this.#open.set(name, { fault: step.fault, end$, ended });
      const close = (): void => {
        this.#open.delete(name);
        this.#over.add(name);
      };
      faults.push(ended.then(close));
    }
    await Promise.all(faults);
    this.#setBusy(-1);
  }

  async #runFault(step: PlannedStep, name: string, random: Random, end$: Subject<unknown>): Promise<InjectedFault> {
    const known = this.#begun.get(name);
    const fromMs = known?.fromMs ?? this.#sources.fabric.trueMs();
    const number = known?.number ?? this.#takeNumber();
    let injection = known?.injection ?? notInjected;
    const listening = (step.until === null ? NEVER : this.#sources.occurrences$(step.until)).subscribe(end$);
    let outcome: Outcome = { prevented: null };
    let missed: string | null = null;
    try {
      const { untilMs, ...begun } = known ?? (await this.#begin(step, { name, number, fromMs, random }));
      injection = begun.injection;
      if (injection.onPods !== undefined) missed = await this.#sources.injector.missedBy(step.fault, injection);
      if (untilMs !== null || injection.advance !== undefined) {
        if (injection.advance !== undefined)
          outcome = await this.#advanceToEnd(name, injection, untilMs ?? fromMs, end$);
        else if (!this.#isAborted) outcome = { prevented: await this.#waitForEnd(name, untilMs ?? fromMs, end$) };
        if (this.#heals) {
          if (injection.onPods !== undefined) missed = await this.#sources.injector.missedBy(step.fault, injection);
          outcome = { ...outcome, prevented: outcome.prevented ?? this.#sources.injector.futilityOf(injection) };
          await this.#change(() => this.#sources.injector.heal(injection));
          this.#tell('faultHealed', step, injection);
        }
      }
    } catch (error) {
      const { message } = error as Error;
      outcome = this.#begun.has(name) ? { prevented: null, healError: message } : { prevented: message };
    }
    listening.unsubscribe();
    return this.#note(step, number, {
      targets: injection.targets,
      fromMs,
      ...outcome,
      ...(missed !== null && { missed }),
    });
  }

  /** Advances a rollout or drain periodically, until its duration is over and it has nothing left to wait for. */
  async #advanceToEnd(
    name: string,
    injection: Injection,
    untilMs: number,
    end$: Observable<unknown>,
  ): Promise<Outcome> {
    const { fabric, injector } = this.#sources;
    let dueMs = untilMs;
    let outcome: Outcome = { prevented: null };
    const endNow = (prevented: string | null): void => {
      dueMs = Math.min(dueMs, fabric.trueMs());
      outcome = { prevented };
    };
    end$.pipe(take(1)).subscribe({ next: () => endNow(null), error: ({ message }: Error) => endNow(message) });
    for (let pauseMs = 0; ; pauseMs = advanceEveryMs) {
      await this.#wait(`${name} advances`, fabric.trueMs() + pauseMs);
      if (this.#isAborted) return outcome;
      // The first pass is never due, so even the shortest fault gets to act once.
      const isDue = pauseMs > 0 && fabric.trueMs() >= dueMs;
      const missing = await this.#change(() => injector.advance(injection, isDue));
      if (isDue && missing === null)
        return outcome.prevented === null ? this.#change(() => injector.resultOf(injection)) : outcome;
      if (fabric.trueMs() > dueMs + overtimeMinutes * 60_000)
        return { ...outcome, healError: `it was not complete after ${overtimeMinutes} minutes: ${missing}` };
    }
  }

  /** Waits for the end of a fault. Resolves with the error of a trigger that cannot be watched, or with null. */
  async #waitForEnd(name: string, untilMs: number, end$: Observable<unknown>): Promise<string | null> {
    const listening = new Subscription();
    const failure = await new Promise<string | null>((resolve) => {
      const cancel = this.#waits.begin(`${name} ends`, untilMs, () => resolve(null));
      // A timer lets the fault end between two events of a simulation.
      const endNow = (reason: string | null): void => {
        cancel();
        this.#waits.begin(`${name} ends`, this.#sources.fabric.trueMs(), () => resolve(reason));
      };
      listening.add(
        end$.pipe(take(1)).subscribe({ next: () => endNow(null), error: ({ message }: Error) => endNow(message) }),
      );
    });
    listening.unsubscribe();
    return failure;
  }

  async #begin(
    step: PlannedStep,
    {
      name,
      number,
      fromMs,
      random,
    }: Pick<BegunFault, 'number' | 'fromMs'> & { readonly name: string; readonly random: Random },
  ): Promise<BegunFault> {
    const { fabric, injector, onFault } = this.#sources;
    const injection = await this.#change(() => injector.inject(step.action, random, (step.forMs ?? 0) > 0));
    const { index, fault, forMs } = step;
    const begun = { number, fromMs, injection, untilMs: forMs === null ? null : fabric.trueMs() + forMs };
    this.#begun.set(name, begun);
    onFault({ number, step: index, fault, targets: injection.targets, fromMs, untilMs: null, prevented: null });
    this.#tell('faultBegan', step, injection);
    return begun;
  }

  async #change<Result>(run: () => Promise<Result>): Promise<Result> {
    this.#changing += 1;
    try {
      return await run();
    } finally {
      this.#changing -= 1;
    }
  }

  #takeNumber(): number {
    this.#count += 1;
    return this.#count - 1;
  }

  #tell(
    type: 'faultBegan' | 'faultHealed',
    { fault, forMs }: PlannedStep,
    { targets, sides, advance }: Injection,
  ): void {
    const { emit, fabric } = this.#sources;
    const instant = forMs === null && advance === undefined && ({ isInstant: true } as const);
    emit({ type, wallMs: fabric.wallMs(), fault, targets, ...instant, ...(sides !== undefined && { sides }) });
  }

  #note(
    { index: step, fault }: PlannedStep,
    number: number,
    reported: Pick<InjectedFault, 'targets' | 'fromMs' | 'prevented' | 'healError' | 'missed'>,
  ): InjectedFault {
    const ended = { step, fault, untilMs: this.#sources.fabric.trueMs(), ...reported };
    this.#faults.push(ended);
    this.#sources.onFault({ number, ...ended });
    return ended;
  }

  /** Resolves at the given time, or when the run is aborted. */
  async #wait(name: string, untilMs: number): Promise<void> {
    if (!this.#isAborted) await new Promise<void>((resolve) => void this.#waits.begin(name, untilMs, resolve));
  }

  /**
   * Changes the number of steps and faults in progress. While it is zero, the plan's `timeout` runs, after which steps
   * stop waiting for their triggers.
   */
  #setBusy(change: 1 | -1): void {
    const { fabric, plan } = this.#sources;
    this.#busy += change;
    this.#cancelTimeout();
    if (this.#busy > 0 || this.#isAborted) return;
    const nowMs = fabric.trueMs();
    const endsMs = this.#takenOver?.atMs === nowMs ? this.#takenOver.deadlineMs : 0;
    this.#deadlineMs = endsMs > 0 ? endsMs : nowMs + plan.maxWaitMs;
    const name = `patience until ${this.#deadlineMs}`;
    this.#cancelTimeout = this.#waits.begin(name, this.#deadlineMs, () => this.#over$.next());
  }
}
