/**
 * Collects, in the dashboard server, the data that all open pages receive: the board (the state of the masters, nodes
 * and pods), the events of the cluster, and the rates of messages between actors.
 */

import {
  audit,
  defer,
  filter,
  finalize,
  ignoreElements,
  map,
  merge,
  Observable,
  ReplaySubject,
  repeat,
  Subject,
  type Subscription,
  share,
  tap,
} from 'rxjs';
import { watchOver } from '../../../cluster/api/retry-watcher.ts';
import { rolloutsOf } from '../../../cluster/api/rollouts.ts';
import { viewCluster } from '../../../cluster/inspection.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { eventFeed } from '../../../cluster/reports/event-feed.ts';
import { leadershipOf } from '../../../cluster/reports/leadership.ts';
import { builtInRegistry } from '../../../kubernetes/kinds/registry.ts';
import { RunRecorder } from '../../../lab/recorder/run-recorder.ts';
import type { Recording } from '../../../lab/reports/core/picture/recording.ts';
import { Board } from './core/board.ts';
import { type BoardTexts, boardEncoder } from './core/board-texts.ts';
import { ratePairsMax, recordingKeptMs } from './core/limits.ts';
import type { MessageRate, TimelineRow } from './core/messages.ts';
import { MessageRates } from './core/rates.ts';
import { TimelineRows } from './core/timeline-rows.ts';
import { nodeOutages } from './node-outages.ts';

/** The minimum time between two updates of a page. */
const changeMs = 250;
/** How often the status of the masters is read. */
const recheckMs = 300;
/** How often rollouts are read. They take seconds, and each read lists all workloads. */
const rolloutsMs = 1_500;
const ratesMs = 1_000;

export class DashboardFeed {
  readonly #cluster: RunningCluster;
  readonly #subscription: Subscription;
  readonly #timelineChanged$ = new Subject<void>();
  readonly #recorder: RunRecorder;
  readonly #timeline = new TimelineRows();
  /** All subscribers share one source. Nothing is read while no page is open. */
  readonly board$: Observable<BoardTexts>;
  /** Only for pages that show rates, because observing messages is expensive. */
  readonly rates$: Observable<readonly MessageRate[]>;

  /** Begins to record the timeline, so that it is complete for pages that open later. */
  constructor(cluster: RunningCluster) {
    this.#cluster = cluster;
    this.#recorder = new RunRecorder(viewCluster(cluster), { clients: false });
    const { events$, logs$ } = cluster.reports;
    const entries$ = eventFeed({ events$, logs$, storeLeader$: leadershipOf(cluster.parts) });
    this.#subscription = entries$.subscribe((entry) => {
      this.#recorder.keepLast(recordingKeptMs);
      this.#timeline.add(entry, cluster.parts.fabric.wallMs());
      this.#timelineChanged$.next();
    });
    const latest = { connector: () => new ReplaySubject<BoardTexts>(1) };
    this.board$ = this.#board().pipe(share(latest));
    this.rates$ = this.#rates().pipe(share());
  }

  /** Emits when the timeline has new entries, at most once for each update of the pages. */
  get timelineChanged$(): Observable<void> {
    return this.#timelineChanged$.pipe(audit(() => this.#after(changeMs)));
  }

  /** Returns the entries after the one with this `id`, as far as they are kept. */
  timelineRowsAfter(id: number): readonly TimelineRow[] {
    return this.#timeline.after(id);
  }

  /** Returns the roles, logs and faults of the last minutes. Logs are only known for the time that a page was open. */
  recording(): Recording {
    this.#recorder.keepLast(recordingKeptMs);
    return this.#recorder.recording();
  }

  close(): void {
    this.#recorder.close();
    this.#subscription.unsubscribe();
    this.#timelineChanged$.complete();
  }

  #board(): Observable<BoardTexts> {
    return defer(() => {
      const board = new Board(this.#cluster.parts.options.name);
      const nodes$ = this.#objects('nodes').pipe(tap((event) => board.takeNode(event)));
      const pods$ = this.#objects('pods').pipe(tap((event) => board.takePod(event)));
      const masters$ = this.#statuses().pipe(
        tap((status) =>
          board.takeStatus(
            status,
            this.#cluster.parts.fabric.wallMs(),
            nodeOutages(this.#cluster.nodes.names(), viewCluster(this.#cluster)),
            this.#recorder.roles,
          ),
        ),
      );
      return merge(nodes$, pods$, masters$).pipe(
        audit(() => this.#after(changeMs)),
        map(() => board.view()),
        filter((view) => view !== null),
        map(boardEncoder()),
      );
    });
  }

  /** Emits the status of the masters, with the rollouts. */
  #statuses() {
    const reader = this.#cluster.status.withoutNodes();
    let rollouts: readonly string[] = [];
    const rollouts$ = defer(() => rolloutsOf(this.#cluster.api)).pipe(
      tap((found) => {
        rollouts = found;
      }),
      repeat({ delay: () => this.#after(rolloutsMs) }),
      ignoreElements(),
    );
    const statuses$ = defer(() => this.#cluster.statusWithAdvice(reader)).pipe(
      tap(({ masters }) => {
        for (const { name, log } of masters) if (log) this.#recorder.noteLog(name, log.last, log.committed);
        this.#recorder.keepLast(recordingKeptMs);
      }),
      map((status) => ({ ...status, rollouts })),
      repeat({ delay: () => this.#after(recheckMs) }),
    );
    return merge(statuses$, rollouts$);
  }

  /** Watches all objects of a kind, reduced to the fields that the caches of the cluster keep. */
  #objects(resource: string) {
    const { bridge, fabric } = this.#cluster.parts;
    const info = builtInRegistry().preferredResource({ group: '', resource });
    if (info === undefined) throw new Error(`there is no kind ${resource}`);
    return watchOver({
      bridge,
      fabric,
      running: () => this.#cluster.apiServers(),
      first: () => this.#cluster.apiServers()[0],
      info,
      selection: {},
      recheck$: this.#after(recheckMs).pipe(repeat()),
    });
  }

  #rates(): Observable<readonly MessageRate[]> {
    const { fabric } = this.#cluster.parts;
    return defer(() => {
      const rates = new MessageRates();
      let fromMs = fabric.trueMs();
      const counting = this.#cluster.reports.messages$.subscribe((message) => rates.take(message));
      return this.#after(ratesMs).pipe(
        repeat(),
        map(() => {
          const beganMs = fromMs;
          fromMs = fabric.trueMs();
          return rates.read(Math.max(1, fromMs - beganMs), ratePairsMax);
        }),
        finalize(() => counting.unsubscribe()),
      );
    });
  }

  #after(delayMs: number): Observable<void> {
    const { fabric } = this.#cluster.parts;
    return new Observable((subscriber) =>
      fabric.after(delayMs, () => {
        subscriber.next();
        subscriber.complete();
      }),
    );
  }
}
