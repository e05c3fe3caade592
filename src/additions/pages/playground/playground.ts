/**
 * The main class of the playground, a web page with a simulated cluster. It runs in a Web Worker, advances simulated
 * time in step with the real clock, executes the page's commands, and sends the page the new state. A "link" is a
 * shared URL with a recorded run, which is replayed at full speed. So is the run of a reloaded page.
 */

import type { Cluster } from '../../../cluster/cluster.ts';
import { parseManifest } from '../../../cluster/options/manifest.ts';
import type { ClusterOptions } from '../../../cluster/options/options.ts';
import { raftMessageOf } from '../../../lab/engine/core/flood.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';
import type { WaitClock } from '../../../waiting/deadline.ts';
import type { DashboardCommand, Query, Update } from '../dashboard/core/source.ts';
import { addressOf, type Run } from './core/address.ts';
import { type Call, callOf } from './core/calls.ts';
import { editableManifest } from './core/editable.ts';
import { type Facts, type GuideView, guideView } from './core/guide.ts';
import { playgroundRunMsMax } from './core/limits.ts';
import type { PlaygroundControls, PlaygroundState } from './core/remote.ts';
import { scenarios } from './core/scenarios.ts';
import { optionsOf } from './core/setup.ts';
import { exportedTest } from './exported-test.ts';
import { Session } from './session.ts';
import { SimulationViews } from './views.ts';
import { Watches } from './watches.ts';

export interface PlaygroundPorts {
  readonly start: (options: ClusterOptions) => Promise<Cluster>;
  readonly clock: Pick<WaitClock, 'monotonicMs' | 'sleep'>;
  readonly onState: (state: PlaygroundState) => void;
  /** The playground cannot continue. */
  readonly onFailure: (error: unknown) => void;
}

/** The moment up to which a run is repeated at full speed. */
interface ReplayEnd {
  readonly atMs: number;
  /** The trace hash that a link has for this moment. */
  readonly hash?: string;
  /** The number of the latest message that a reloaded page had seen. */
  readonly lastMessage?: number;
  /** True if time goes on passing from there. */
  readonly isPlaying?: boolean;
}

/** The real time between two updates of the page. */
const frameMs = 100;
/** Every so many frames, tables and the other slow views are read, too. */
const slowFrames = 5;
/** The simulated time after which a frame checks whether its real time is over. */
const sliceMs = 100;
/** After the computer has stalled, the simulation makes up for at most this much real time. */
const owedMsMax = 1_000;
/** How long a step waits for a message, and how long paused time advances for a manifest. */
const stepLimitMs = 60_000;

export class Playground implements PlaygroundControls {
  readonly #cluster: Cluster;
  readonly #ports: PlaygroundPorts;
  readonly #session: Session;
  readonly #views: SimulationViews;
  readonly #watches: Watches;
  #run: Pick<Run, 'setup' | 'guide'>;
  /** The end of the run in the link that is being replayed. It is cleared when it is reached, or when the user acts. */
  #end: ReplayEnd | undefined;
  #guide: GuideView | null = null;
  #matchesLink: boolean | null = null;
  #stepped: readonly SentMessage[] = [];
  #isPlaying = true;
  /** False if time is paused only because a link was made or has been replayed to its end. */
  #isPausedByUser = false;
  #hasFrames = false;
  #speed = 1;
  /** The real time that has passed, but for which the simulation has not advanced yet. */
  #owedMs = 0;
  #reachedSpeed: number | null = null;
  /** Settles when the last job has ended. The session allows one at a time. */
  #jobs: Promise<void> = Promise.resolve();

  /** Resolves when the cluster is ready, and its time has begun to pass. Rejects with ClusterOptionsError. */
  static async open(run: Run, ports: PlaygroundPorts): Promise<Playground> {
    const playground = new Playground(await ports.start(optionsOf(run.setup)), run, ports);
    const isNew = run.actions.length === 0 && playground.#end === undefined;
    const opening = isNew && run.guide ? scenarios[run.guide.scenario].opening : [];
    for (const call of opening) await playground.#session.perform(call);
    playground.play(true);
    return playground;
  }

  private constructor(cluster: Cluster, run: Run, ports: PlaygroundPorts) {
    this.#cluster = cluster;
    this.#ports = ports;
    this.#run = { setup: run.setup, ...(run.guide && { guide: run.guide }) };
    const { end, position } = run;
    this.#end = position === undefined ? end : { ...(end?.atMs === position.atMs && end), ...position };
    this.#speed = position?.speed ?? 1;
    this.#session = new Session(cluster, run.actions);
    this.#views = new SimulationViews(cluster);
    this.#watches = new Watches(this.#views);
  }

  play(isPlaying: boolean): void {
    this.#isPlaying = isPlaying;
    this.#isPausedByUser = !isPlaying;
    this.#enqueue(async () => {
      if (isPlaying) this.#stepped = [];
    });
    if (isPlaying && !this.#hasFrames) this.#runFrames().catch(this.#ports.onFailure);
  }

  setSpeed(speed: number): void {
    this.#speed = speed;
    this.#enqueue();
  }

  step(scope: 'raft' | 'all'): void {
    this.#isPlaying = false;
    this.#isPausedByUser = true;
    this.#enqueue(async () => {
      const wantsAll = scope === 'all' || !this.#views.hasRaftTraffic();
      const limitMs = Math.min(stepLimitMs, this.#replayedMs() ?? Infinity);
      this.#stepped = await this.#session.step(limitMs, ({ envelope }) => wantsAll || raftMessageOf(envelope) !== null);
    });
  }

  apply(manifest: string, done: (problem: string | null) => void): void {
    this.#enqueue(async () => {
      let applied = (): readonly string[] => [];
      let isOpen = true;
      const callToMake = (): Call => {
        // A syntax error is reported without an action, so it leaves the run as it is.
        applied = this.#views.followApplied(parseManifest(manifest));
        return { type: 'apply', manifest };
      };
      await this.#perform(callToMake, (problem) => {
        isOpen = false;
        const names = problem === null ? [] : applied();
        done(names.length === 0 ? problem : `Only a part was applied: ${names.join(', ')}. The error: ${problem}`);
      });
      const untilMs = this.#cluster.nowMs() + stepLimitMs;
      const isDue = (): boolean => isOpen && !this.#isPlaying && this.#cluster.nowMs() < untilMs;
      while (isDue()) await this.#session.advanceTo(this.#cluster.nowMs() + 1);
    });
  }

  send(command: DashboardCommand, done: (problem: string | null) => void): void {
    this.#enqueue(() => this.#perform(() => callOf(command), done));
  }

  followGuide(step: number): void {
    this.#enqueue(async () => {
      const { guide } = this.#run;
      // After a double click, the second call finds that the guide is at another step, and does nothing.
      if (guide === undefined || this.#guide?.step !== step || this.#guide.next === null) return;
      const { next, isRepair } = this.#guide;
      for (const call of next.calls) await this.#perform(() => call);
      if (!isRepair) this.#run = { ...this.#run, guide: { ...guide, step } };
    });
    if (!this.#isPausedByUser) this.play(true);
  }

  share(done: Parameters<PlaygroundControls['share']>[0]): void {
    this.#isPlaying = false;
    this.#enqueue(async () => {
      const end = { atMs: await this.#session.reachFreeMoment(), hash: this.#hash() };
      const { performed } = this.#session;
      const { setup } = this.#run;
      // The step of a guide is only valid after all actions before it, so the link omits the guide while some of them
      // have not been replayed.
      const run = this.#session.hasPlannedActions ? { setup } : this.#run;
      const address = addressOf({ ...run, actions: performed.map(({ action }) => action), end });
      done({ address, test: exportedTest(setup, performed, end) });
    });
  }

  editable(yaml: string, done: (manifest: string) => void): void {
    done(editableManifest(yaml));
  }

  watch(id: number, query: Query, listener: (update: Update<unknown>) => void): void {
    this.#watches.add(id, query, listener);
    this.#enqueue();
  }

  unwatch(id: number): void {
    this.#watches.remove(id);
  }

  async #perform(callToMake: () => Call, done: (problem: string | null) => void = () => {}): Promise<void> {
    // The user could not know which state the action would hit, and it would replace all later actions.
    if (this.#end !== undefined && this.#isPlaying) return done('The run is still being repeated, so nothing was done');
    const leavesLink = this.#session.hasPlannedActions;
    try {
      await this.#session.perform(callToMake(), done);
      if (leavesLink) this.#run = { setup: this.#run.setup };
      this.#end = undefined;
      this.#matchesLink = null;
      this.#stepped = [];
    } catch (error: unknown) {
      done((error as Error).message);
    }
  }

  /** Runs a job after the others, and then tells the page what has changed. */
  #enqueue(job?: () => Promise<void>, views: 'all' | 'moving' = 'all'): void {
    this.#jobs = this.#jobs
      .then(job)
      .then(() => this.#publish(views))
      .catch(this.#ports.onFailure);
  }

  async #runFrames(): Promise<void> {
    const { clock } = this.#ports;
    this.#hasFrames = true;
    this.#owedMs = 0;
    let formerMs = clock.monotonicMs();
    for (let frame = 1; this.#isPlaying; frame += 1) {
      const beganMs = clock.monotonicMs();
      const passedMs = beganMs - formerMs;
      formerMs = beganMs;
      this.#enqueue(() => this.#advance(passedMs, beganMs + frameMs), frame % slowFrames === 0 ? 'all' : 'moving');
      await this.#jobs;
      await clock.sleep(this.#end === undefined ? Math.max(0, beganMs + frameMs - clock.monotonicMs()) : 0);
    }
    this.#hasFrames = false;
  }

  /**
   * Simulates what is due after `passedMs` of real time, until the real time `deadlineMs`. A link runs at full speed.
   */
  async #advance(passedMs: number, deadlineMs: number): Promise<void> {
    const fromMs = this.#cluster.nowMs();
    const speed = this.#speed;
    const dueMs = Math.min(this.#owedMs + passedMs, owedMsMax);
    const toMs = this.#end?.atMs ?? Math.min(fromMs + dueMs * speed, playgroundRunMsMax);
    const isDue = (): boolean => this.#isPlaying && this.#cluster.nowMs() < toMs;
    while (isDue()) {
      const nextMs = Math.min(toMs, this.#cluster.nowMs() + sliceMs);
      if (nextMs === this.#end?.atMs) await this.#session.returnTo(nextMs, this.#end.lastMessage ?? 0);
      else await this.#session.advanceTo(nextMs);
      if (this.#ports.clock.monotonicMs() >= deadlineMs) break;
    }
    if (this.#end === undefined && this.#cluster.nowMs() >= playgroundRunMsMax) this.#isPlaying = false;
    this.#owedMs = isDue() && this.#end === undefined ? (toMs - this.#cluster.nowMs()) / speed : 0;
    const lags = this.#owedMs > 0 && dueMs === owedMsMax;
    this.#reachedSpeed = lags ? (this.#cluster.nowMs() - fromMs) / passedMs : null;
  }

  /** Returns the time that is left of the link, or null if none is replayed. */
  #replayedMs(): number | null {
    return this.#end === undefined ? null : this.#end.atMs - this.#cluster.nowMs();
  }

  #hash(): string {
    return this.#cluster.traceHash() ?? '';
  }

  async #publish(views: 'all' | 'moving'): Promise<void> {
    const hasEnded = (this.#replayedMs() ?? 1) <= 0;
    if (hasEnded) {
      const { hash, isPlaying } = this.#end ?? {};
      this.#matchesLink = hash === undefined ? null : this.#hash() === hash;
      this.#isPlaying &&= isPlaying === true;
      this.#isPausedByUser ||= isPlaying === false && hash === undefined;
      this.#end = undefined;
    }
    const { raft, ...facts } = await this.#views.observe(this.#session.performed);
    this.#updateGuide(facts);
    await this.#watches.refresh(hasEnded ? 'all' : views);
    const nowMs = this.#cluster.nowMs();
    this.#ports.onState({
      nowMs,
      lastMessage: this.#session.lastMessage,
      startWallMs: this.#cluster.inspection.clock.wallMs() - nowMs,
      isPlaying: this.#isPlaying,
      speed: this.#speed,
      isProgramPaused: this.#cluster.inspection.isClientPaused(),
      reachedSpeed: this.#isPlaying ? this.#reachedSpeed : null,
      replaysUntilMs: this.#end?.atMs ?? null,
      matchesLink: this.#matchesLink,
      raft,
      messages: this.#views.messages(this.#stepped),
      run: { ...this.#run, actions: this.#session.actions },
      performed: this.#session.performed,
      guide: this.#guide,
    });
  }

  /**
   * Once a guide has shown its conclusion, that text stays, whatever happens later. The guide is not updated while
   * earlier actions are replayed.
   */
  #updateGuide(facts: Facts): void {
    const { guide } = this.#run;
    const { hasPlannedActions } = this.#session;
    const isConcluded = this.#guide?.isWaiting === false && this.#guide.next === null;
    if (guide === undefined || isConcluded || this.#end !== undefined || hasPlannedActions) return;
    this.#guide = guideView(scenarios[guide.scenario], guide.step, facts);
    this.#run = { ...this.#run, guide: { ...guide, step: this.#guide.step - 1 } };
  }
}
