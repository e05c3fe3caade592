/** Makes the Observables `events$`, `logs$` and `messages$` of a cluster from the events of its threads. */

import { Observable, Subject, type Subscription, share } from 'rxjs';
import type { WallMs } from '../../base/brand.ts';
import { type ContainerEnd, containerEndMessage } from '../../kubernetes/protocol/container-end.ts';
import { containerObstacleMessage, obstacleLeak } from '../../kubernetes/protocol/container-obstacle.ts';
import { type ProbeChange, probeChangeMessage } from '../../kubernetes/protocol/probe-change.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { ActorFault } from '../../runtime/host/host-world.ts';
import { type ReachedMark } from '../../runtime/host/host-world.ts';
import type { ThreadEvent } from '../../runtime/host/thread-event.ts';
import type { Leak } from '../../runtime/ports/actor-scopes.ts';
import { type HoldReport, holdMessage } from '../../store/coordination/hold-report.ts';
import type { ClusterEvent, LogEntry, ObservedMessage } from '../events.ts';
import { Holds } from './holds.ts';

export class Reports {
  readonly holds = new Holds();
  readonly #fabric: Fabric;
  readonly #events$ = new Subject<ClusterEvent>();
  readonly #logs$ = new Subject<LogEntry>();
  readonly #containerEnds$ = new Subject<ContainerEnd>();
  readonly #probeChanges$ = new Subject<ProbeChange>();
  readonly #obstacles$ = new Subject<Leak>();
  readonly #marks$ = new Subject<ReachedMark>();
  readonly #messages$ = new Subject<ObservedMessage>();

  constructor(fabric: Fabric, log: ((entry: LogEntry) => void) | null) {
    this.#fabric = fabric;
    if (log !== null) this.#logs$.subscribe(log);
  }

  get events$(): Observable<ClusterEvent> {
    return this.#events$.asObservable();
  }

  get logs$(): Observable<LogEntry> {
    return this.#logs$.asObservable();
  }

  get containerEnds$(): Observable<ContainerEnd> {
    return this.#containerEnds$.asObservable();
  }

  get probeChanges$(): Observable<ProbeChange> {
    return this.#probeChanges$.asObservable();
  }

  /** Only on threads. A simulation reports its obstacles with its other leaks. */
  get obstacles$(): Observable<Leak> {
    return this.#obstacles$.asObservable();
  }

  get marks$(): Observable<ReachedMark> {
    return this.#marks$.asObservable();
  }

  /** Threads report messages only while there is a subscriber. */
  get messages$(): Observable<ObservedMessage> {
    return new Observable<ObservedMessage>((subscriber) => {
      const subscription: Subscription = this.#messages$.subscribe(subscriber);
      void this.#fabric.observeMessages(true);
      return () => {
        subscription.unsubscribe();
        if (!this.#messages$.observed) void this.#fabric.observeMessages(false).catch(() => {});
      };
    }).pipe(share());
  }

  emit(event: ClusterEvent): void {
    this.holds.take(event);
    this.#events$.next(event);
  }

  /** Takes an event of a thread, and emits the events for users that result from it. */
  onThreadEvent(event: ThreadEvent): void {
    const wallMs = this.#fabric.wallMs();
    switch (event.type) {
      case 'started':
        this.emit({ type: 'actorStarted', wallMs, path: event.path, incarnation: event.incarnation });
        return;
      case 'ended': {
        const { path, incarnation, reason } = event;
        this.emit({ type: 'actorEnded', wallMs, path, incarnation, reason });
        return;
      }
      case 'fault':
        this.emit({ type: 'actorFailed', wallMs, fault: event.fault });
        this.#logs$.next(faultEntry(wallMs, event.fault));
        return;
      case 'log':
        if (event.entry.message === containerEndMessage && event.entry.actor.endsWith('/runtime'))
          this.#containerEnds$.next(event.entry.fields as ContainerEnd);
        else if (event.entry.message === probeChangeMessage && event.entry.actor.endsWith('/kubelet'))
          this.#probeChanges$.next(event.entry.fields as ProbeChange);
        else if (event.entry.message === containerObstacleMessage && event.entry.actor.endsWith('/runtime'))
          this.#obstacles$.next(obstacleLeak(String(event.entry.fields['text'])));
        else if (event.entry.message === holdMessage)
          this.holds.note({ holder: event.entry.actor, ...(event.entry.fields as HoldReport) });
        else this.#logs$.next(event.entry);
        return;
      case 'mark':
        this.#marks$.next(event);
        return;
      case 'messageSent':
        this.#messages$.next(event);
        return;
      case 'escalated':
      case 'retired':
      case 'drained':
      case 'threadNeeded':
      case 'deadLetters':
    }
  }

  /** Logs an entry for a part of the main thread, such as `node-groups`. */
  log(part: string, level: LogEntry['level'], message: string, fields: LogEntry['fields']): void {
    this.#logs$.next({ wallMs: this.#fabric.wallMs(), actor: `main/${part}`, level, message, fields });
  }

  complete(): void {
    const ofContainers = [this.#containerEnds$, this.#probeChanges$, this.#obstacles$];
    for (const subject of [this.#events$, this.#logs$, ...ofContainers, this.#marks$, this.#messages$])
      subject.complete();
  }
}

function faultEntry(wallMs: WallMs, { path: actor, ...fault }: ActorFault): LogEntry {
  return { wallMs, actor, level: 'error', message: 'an actor failed', fields: fault };
}
