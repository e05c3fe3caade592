/**
 * Runs the code of a spawned actor (one that a user has written) from a start to its end or restart: calls its
 * function, passes it its messages, and stops it.
 *
 *   loading -> starting -> running -> stopping: children, `stop` hook, locks
 *
 * Any error of the code becomes the effect `crash`, so that the host carries out what the code has sent before.
 */
import { concat, defer, EMPTY, from, map, type Observable, Subscription } from 'rxjs';
import { must } from '../../base/assert.ts';
import type { StreamContext } from '../actor/actor.ts';
import type { SpawnedBody } from '../actor/control.ts';
import type { Effect } from '../actor/effect.ts';
import type { Input, RequestId } from '../actor/input.ts';
import type { Stash } from '../actor/stash.ts';
import type { ModulesEvent } from '../ports/modules-port.ts';
import { contextFor, outgoing } from './actor-context.ts';
import { actorMessenger } from './actor-messenger.ts';
import { Admission } from './admission.ts';
import { checkBehaviour, isPromise, resultsOf$ } from './behaviour.ts';
import { ChildSpawner } from './child-spawner.ts';
import type { ActorDefinition, CustomActor, CustomActorContext } from './define-actor.ts';
import { findDefinition } from './definitions.ts';
import { type HandlerHost, Handlers, type Message } from './handlers.ts';
import type { OpenServices, Services } from './services.ts';
import type { SpawnedArgs } from './spawned-args.ts';

/** The code of an error that says that a module cannot be imported, or does not have the actor. */
export const notAnActor = 'notAnActor';

export class SpawnedCode {
  readonly #admission: Admission;
  readonly #context: StreamContext<SpawnedArgs>;
  readonly #emit: (effect: Effect) => void;
  readonly #handlers: Handlers;
  readonly #services: Services;
  readonly #children: ChildSpawner;
  readonly #userContext: () => CustomActorContext;
  readonly #work = new Subscription();
  #abort: AbortController | undefined;
  #stopHook: (() => unknown) | undefined;
  /** The asks that wait for the start. Null afterwards. */
  #starters: RequestId[] | null = [];
  #state: 'running' | 'stopping' | 'ended' = 'running';

  constructor(context: StreamContext<SpawnedArgs>, openServices: OpenServices, perform: (effect: Effect) => void) {
    const emit = (effect: Effect): void => (this.#state === 'ended' ? undefined : perform(effect));
    const host: HandlerHost = { emit, crash: this.crash, refTo: (path) => messenger.refTo(path), downstream: null };
    this.#context = context;
    this.#emit = emit;
    this.#handlers = new Handlers(host);
    this.#admission = new Admission(
      must(context.stash, 'a host gives a stash') as Stash<Message>,
      this.#handlers,
      emit,
    );
    this.#services = openServices(context, { emit, keep: (work$) => this.#keep(work$) });
    const messenger = actorMessenger(context, host, this.#services);
    const assertRunning = (): void => this.#signal().throwIfAborted();
    const { self, args } = context;
    this.#children = new ChildSpawner({ path: self.path, member: args.member, messenger, emit, assertRunning });
    const stop = (): void => {
      this.#admission.close();
      emit({ type: 'stop', path: self.path });
    };
    const parts = { messenger, handlers: this.#handlers, services: this.#services, children: this.#children, emit };
    this.#userContext = () => contextFor(context, { signal: () => this.#signal(), stop, ...parts });
  }

  /** Work that fails because the actor's signal has aborted it is no crash. */
  readonly crash = (error: unknown): void => {
    if (this.#state === 'stopping' && (error as Partial<Error> | null)?.name === 'AbortError') return;
    this.#admission.close();
    this.#emit({ type: 'crash', error, hasStarted: this.#starters === null });
    this.#state = 'ended';
  };

  take(input: Input): void {
    try {
      if (input.type === 'io' && input.port === 'modules') this.#start(input.event as ModulesEvent);
      else if (input.type === 'spawned') this.#children.confirm(input.isTaken);
      else if (input.type === 'childrenEnded') this.#finishStop();
      else if (input.type === 'stop') this.#stop();
      else if (input.type !== 'ask' || !this.#takeControl(input.request, input.body)) this.#admission.take(input);
    } catch (error) {
      this.crash(error);
    }
  }

  /** Ends what is left of the code. It can no longer send anything, and its errors are ignored. */
  end(isKilled: boolean): void {
    this.#state = 'ended';
    this.#admission.close();
    const steps = [
      () => this.#abort?.abort(),
      () => isKilled || this.#keep(this.#hook$()),
      () => this.#work.unsubscribe(),
      () => this.#handlers.close(),
    ];
    for (const step of steps) resultsOf$(step).subscribe({ error: this.crash });
  }

  /** Returns whether the ask is about the start. If the actor is stopping, the ask fails with its end. */
  #takeControl(request: RequestId, { control }: SpawnedBody): boolean {
    if (control !== 'start') return false;
    if (this.#admission.isClosed) return true;
    if (this.#starters === null) this.#emit({ type: 'reply', request, body: null });
    else this.#starters.push(request);
    return true;
  }

  #start(event: ModulesEvent): void {
    if (this.#state !== 'running') return;
    const actor = actorIn(event, this.#context.args);
    if (typeof actor === 'function') {
      const effects$ = from(actor(this.#userContext()));
      this.#started();
      this.#keep(effects$.pipe(map((effect) => this.#emit(outgoing(effect, this.#services)))));
      return this.#admission.open(Infinity);
    }
    const result = actor.start(this.#userContext());
    this.#keep(resultsOf$(() => result).pipe(map((behaviour) => this.#behave(behaviour))));
    if (isPromise(result)) void Promise.resolve().then(() => this.#startedNextTurn());
  }

  /**
   * An async function can wait for something that happens only after `spawn` has returned, so `spawn` cannot wait for
   * its end. But if it has thrown, its rejection must come first, and no Promise settles during a turn of the host.
   */
  #startedNextTurn(): void {
    if (this.#starters !== null) this.#work.add(this.#context.scheduler.schedule(() => this.#started()));
  }

  #behave(behaviour: unknown): void {
    checkBehaviour(behaviour);
    this.#stopHook = behaviour.stop?.bind(behaviour);
    this.#started();
    if (this.#state !== 'running') return;
    this.#handlers.use(behaviour);
    if (behaviour.run !== undefined) this.#keep(resultsOf$(() => behaviour.run?.()));
    this.#admission.open(behaviour.concurrency ?? Infinity);
  }

  #started(): void {
    for (const request of this.#starters ?? []) this.#emit({ type: 'reply', request, body: null });
    this.#starters = null;
  }

  #stop(): void {
    if (this.#state !== 'running') return;
    this.#state = 'stopping';
    this.#admission.close();
    this.#abort?.abort();
    this.#emit({ type: 'stopChildren' });
  }

  #finishStop(): void {
    if (this.#state !== 'stopping') return;
    const end$ = defer(() => {
      this.#emit({ type: 'stop' });
      return EMPTY;
    });
    this.#keep(
      concat(
        this.#hook$(),
        defer(() => this.#services.release$()),
        end$,
      ),
    );
  }

  /** Calls the `stop` hook, unless it was called before. */
  #hook$(): Observable<unknown> {
    return resultsOf$(() => {
      const hook = this.#stopHook;
      this.#stopHook = undefined;
      return hook?.();
    });
  }

  #signal(): AbortSignal {
    this.#abort ??= new AbortController();
    if (this.#state !== 'running') this.#abort.abort();
    return this.#abort.signal;
  }

  #keep(work$: Observable<unknown>): void {
    this.#work.add(work$.subscribe({ error: this.crash }));
  }
}

function actorIn(event: ModulesEvent, { definition }: SpawnedArgs): CustomActor | ActorDefinition {
  try {
    if (event.type === 'failed') throw new TypeError(`${event.url} cannot be imported: ${event.message}`);
    const module = must(event.modules[0], 'an actor has one module');
    if (definition !== null) return findDefinition(module, definition);
    const actor = module.exports['default'] as CustomActor | Partial<ActorDefinition> | null;
    if (typeof actor === 'function' || typeof actor?.start === 'function')
      return actor as CustomActor | ActorDefinition;
    throw new TypeError(
      `the default export of ${module.url} must be a function or the result of defineActor, but is ${typeof actor}`,
    );
  } catch (error) {
    throw Object.assign(error as Error, { code: notAnActor });
  }
}
