/**
 * Runs the reconciles of one controller. For each key, it reads the caches, requests the data that the caches do not
 * have, calls the controller's pure `reconcile` function, and performs the writes of the plan that this returns.
 */

import { catchError, defer, EMPTY, forkJoin, ignoreElements, map, merge, mergeMap, type Observable, of } from 'rxjs';
import { mark } from '../../src/base/marks.ts';
import type { ControllerArgs } from '../../src/cluster/actor-args/controllers.ts';
import type { AnyController, ReconcileContext, WriteFailure } from '../../src/control-plane/controllers/controller.ts';
import { objectsPerWrite } from '../../src/control-plane/controllers/limits.ts';
import { outdatedCreations } from '../../src/control-plane/controllers/outdated-creations.ts';
import { type EventRecord, eventsAfter, nothingToDo, type Plan } from '../../src/control-plane/controllers/plan.ts';
import type { CachedObject, ControllerCaches } from '../../src/control-plane/work-loop/caches.ts';
import type { KeyQueue } from '../../src/control-plane/work-loop/key-queue.ts';
import type { ApiServerClient } from '../../src/kubernetes/client/api-client.ts';
import { writeEvent } from '../../src/kubernetes/client/event-flow.ts';
import { EventRecorder } from '../../src/kubernetes/kinds/event/event-recorder.ts';
import type { WriteCause } from '../../src/kubernetes/protocol/apiserver.ts';
import { exceptionEvent, exceptionLog } from '../../src/kubernetes/protocol/contained-exception.ts';
import type { StreamContext } from '../../src/runtime/actor/actor.ts';
import type { Effect } from '../../src/runtime/actor/effect.ts';
import { tell } from '../../src/runtime/actor/messages.ts';
import { issue$ } from './issue.ts';
import { carryOut, type PlanEnd, type Writer } from './plan-flow.ts';

export interface ReconcilerParts {
  readonly controller: AnyController;
  readonly caches: ControllerCaches;
  readonly queue: KeyQueue;
  readonly client: ApiServerClient;
}

/** A plan, and what became of its writes. */
interface Planned {
  readonly type: 'planned';
  readonly plan: Plan;
  readonly end: PlanEnd;
}

type Attempt = Planned | { readonly type: 'threw'; readonly error: unknown };

type Fetched = Pick<ReconcileContext, 'responses' | 'certificate'>;

/** If a key has failed this number of times in a row, a line is logged, and again each time the number doubles. */
const failuresToReport = 8;
const nothingFetched$ = of<Fetched>({ responses: [], certificate: null });
const nothingToWrite$ = of<PlanEnd>({ type: 'done', requirements: [] });
const nothingObserved$ = nothingToWrite$.pipe(map((end): Attempt => ({ type: 'planned', plan: nothingToDo, end })));

export class Reconciler {
  readonly #parts: ReconcilerParts;
  readonly #context: StreamContext<ControllerArgs>;
  readonly #writer: Writer;
  readonly #recorder: EventRecorder;
  readonly #memory: unknown;
  /** The last failed write of each key. */
  readonly #failures = new Map<string, WriteFailure>();

  constructor(parts: ReconcilerParts, context: StreamContext<ControllerArgs>) {
    const { controller, client } = parts;
    this.#parts = parts;
    this.#context = context;
    this.#writer = { api: client, fence: context.args.fence };
    this.#recorder = new EventRecorder({ component: controller.name, host: '' }, context.random.fork('events'));
    this.#memory = controller.remember();
  }

  /** Reconciles a key from the queue, then returns the key to the queue. An exception counts as a failure. */
  reconcile$(key: string): Observable<Effect> {
    const because = this.#parts.queue.causeOf(key);
    return defer(() => this.#attempt$(key, because)).pipe(
      catchError((error: unknown) => of<Attempt>({ type: 'threw', error })),
      mergeMap((attempt) =>
        attempt.type === 'threw' ? this.#threw$(key, because, attempt.error) : this.#finish$(key, because, attempt),
      ),
    );
  }

  /** Logs an exception, and records it as an event of the object that it concerns. */
  reportException$(key: string, subject: CachedObject | undefined, error: unknown): Observable<Effect> {
    const { controller, caches } = this.#parts;
    const object = subject === undefined ? undefined : caches.withKind(subject);
    const recorded$ =
      object === undefined ? EMPTY : this.#record$({ object, ...exceptionEvent(controller.name, error) });
    return merge(of(exceptionLog(key, error)), recorded$);
  }

  #attempt$(key: string, because: WriteCause): Observable<Attempt> {
    const { controller, caches, queue } = this.#parts;
    const { now, random } = this.#context;
    caches.reads.objects = 0;
    const observed = controller.observe(key, caches.byName);
    const { objects } = caches.reads;
    queue.pace(key, observed === null ? 0 : objects);
    if (observed === null) return nothingObserved$;
    const failure = this.#failures.get(key) ?? null;
    return this.#fetch$(observed).pipe(
      map((fetched) => controller.reconcile(observed, { random, failure, memory: this.#memory, ...now(), ...fetched })),
      mergeMap((plan) =>
        this.#carryOut$(plan, because).pipe(
          map((end): Attempt => {
            if (end.type === 'done' && plan.groups.flat().length * objectsPerWrite >= objects) queue.pace(key, 0);
            if (plan.changedWatches !== undefined) caches.choose(plan.changedWatches);
            return { type: 'planned', plan, end };
          }),
        ),
      ),
    );
  }

  #threw$(key: string, because: WriteCause, error: unknown): Observable<Effect> {
    const { caches, queue } = this.#parts;
    const reported$ = this.reportException$(key, caches.subjectOf(key, because.revisions), error);
    queue.failed(key, [], because, null);
    return reported$;
  }

  #fetch$(observed: unknown): Observable<Fetched> {
    const { controller, client } = this.#parts;
    const { now, run$ } = this.#context;
    const reads = controller.reads?.(observed, { memory: this.#memory, ...now() }) ?? [];
    const order = controller.orders?.(observed, now().wallMs) ?? null;
    if (reads.length === 0 && order === null) return nothingFetched$;
    return forkJoin({
      responses: reads.length === 0 ? of([]) : run$(() => client.callAll(reads)),
      certificate: order === null ? of(null) : issue$(order, client, this.#context),
    });
  }

  #carryOut$(plan: Plan, because: WriteCause): Observable<PlanEnd> {
    if (plan.groups.length === 0) return nothingToWrite$;
    const isOutdated = outdatedCreations(plan, this.#parts.caches.byName);
    return this.#context.run$(() => carryOut(plan, { because, isOutdated, ...this.#writer }));
  }

  #finish$(key: string, because: WriteCause, { plan, end }: Planned): Observable<Effect> {
    const { controller, queue } = this.#parts;
    if (end.type === 'fenceLost') {
      // The key is not returned to the queue. The new leader works on it, and this actor will be stopped.
      return of(tell(this.#context.args.parent, 'fenceLost', { controller: controller.name }));
    }
    const events = end.type === 'done' ? (plan.events ?? []) : eventsAfter(plan, end.written);
    const recorded$ = events.map((event) => this.#record$(event));
    if (end.type === 'done') {
      this.#failures.delete(key);
      const { requeueAfterMs: afterMs } = plan;
      queue.succeeded(key, end.requirements, afterMs === undefined ? undefined : { afterMs, because });
      return merge(...recorded$);
    }
    if (end.type === 'failed') this.#failures.set(key, end.failure);
    mark('reconcileFailed');
    const message = end.type === 'failed' ? (end.failure.status.message ?? null) : null;
    const failures = queue.failed(key, end.requirements, because, message);
    return merge(...recorded$, end.type === 'failed' ? report$(key, failures, end.failure) : EMPTY);
  }

  /** Sends an event once, without retrying. */
  #record$({ object, type, reason, message }: EventRecord): Observable<never> {
    const write = this.#recorder.record({ object, type, reason, message, fieldPath: '' }, this.#context.now().wallMs);
    if (write === null) return EMPTY;
    const { api, fence } = this.#writer;
    return this.#context
      .run$(() => writeEvent(write, (subject) => api.call({ fence, ...subject })))
      .pipe(ignoreElements());
  }
}

function report$(key: string, failures: number, { write, status }: WriteFailure): Observable<Effect> {
  if (failures < failuresToReport || (failures & (failures - 1)) !== 0) return EMPTY;
  const { verb, resource, subresource, name } = write;
  const fields = {
    key,
    count: failures,
    verb,
    resource: resource.resource,
    subresource,
    name,
    reason: status.message,
  };
  return of({ type: 'log', level: 'warn', message: 'a plan keeps failing', fields });
}
