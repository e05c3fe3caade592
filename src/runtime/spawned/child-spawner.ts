/**
 * Implements `context.spawn`, with which a user's actor starts a child. It checks the arguments, emits the `spawn`
 * effect and waits for the child's start. The host keeps the table of children, supervises them, and ends them.
 */
import { EMPTY, takeWhile } from 'rxjs';
import {
  ArgumentError,
  anything,
  callback,
  fields,
  options,
  requireArgument,
  text,
} from '../../base/argument-checks.ts';
import type { Effect } from '../actor/effect.ts';
import { encodePayload } from '../actor/payloads.ts';
import { askStart, type Messenger, refTo, startErrorOf } from './actor-ref.ts';
import type { ActorDefinition, ActorRef } from './define-actor.ts';
import { addressOf } from './definitions.ts';
import { type ChildOptions, nameProblem, policyOf, sharedThreadName, supervisionCheck } from './spawn-options.ts';
import { type OwnArgs, spawnedRoleName } from './spawned-args.ts';

const definitionCheck = fields({ module: text(), start: callback }, 'the result of defineActor');
const optionsCheck = options({ args: anything, supervision: supervisionCheck, thread: text('the name of a thread') });

export interface Parent {
  readonly path: string;
  readonly member: string | undefined;
  readonly messenger: Messenger;
  readonly emit: (effect: Effect) => void;
  /** Throws if the parent has begun to stop. */
  readonly assertRunning: () => void;
}

export class ChildSpawner {
  readonly #parent: Parent;
  /** The spawns whose input `spawned` has not come yet, the oldest first. */
  readonly #unconfirmed: { isTaken: boolean }[] = [];

  constructor(parent: Parent) {
    this.#parent = parent;
  }

  async spawn(name: string, actor: ActorDefinition, given: ChildOptions = {}): Promise<ActorRef> {
    const { messenger, emit, assertRunning } = this.#parent;
    const effect = this.#effectFor(name, actor, given);
    const { path } = effect;
    for (let isRetry = false; ; isRetry = true) {
      assertRunning();
      const attempt = { isTaken: false };
      this.#unconfirmed.push(attempt);
      emit(effect);
      // A watch of another thread takes time, in which a parent could miss the first status of its child.
      const status$ = effect.thread === undefined ? EMPTY : messenger.watch$(path);
      const early = status$.subscribe();
      const outcome = await askStart(messenger, path);
      if (!attempt.isTaken) status$.pipe(takeWhile(({ status }) => status !== 'terminated')).subscribe();
      early.unsubscribe();
      if (!attempt.isTaken) return this.#started(path, startErrorOf(outcome));
      // The child that has the name was stopping, and the request has failed with its end.
      const hasEnded = outcome.type === 'failed' && outcome.failure.code !== 'deadlineExceeded';
      if (isRetry || !hasEnded)
        throw new ArgumentError(`spawn: ${path} exists already: stop it first, or choose another name`);
    }
  }

  /** Takes the input `spawned`. */
  confirm(isTaken: boolean): void {
    const attempt = this.#unconfirmed.shift();
    if (attempt !== undefined) attempt.isTaken = isTaken;
  }

  async #started(path: string, error: Error | null): Promise<ActorRef> {
    const ref = refTo(this.#parent.messenger, path);
    if (error === null) return ref;
    await ref.stop();
    throw error;
  }

  #effectFor(name: string, actor: ActorDefinition, given: ChildOptions): Extract<Effect, { type: 'spawn' }> {
    requireArgument('spawn: name', text('the name of an actor'), name);
    requireArgument('spawn: actor', definitionCheck, actor);
    requireArgument('spawn: options', optionsCheck, given);
    const { supervision, thread } = given;
    const problem = nameProblem('an actor', name) ?? nameProblem('a thread', thread ?? name);
    if (problem !== null) throw new ArgumentError(`spawn: ${problem}`);
    const args: OwnArgs = {
      modules: [{ url: actor.module }],
      definition: addressOf(actor),
      args: encodePayload(given.args, 'spawn: options.args'),
    };
    return {
      type: 'spawn',
      path: `${this.#parent.path}/${name}`,
      role: spawnedRoleName,
      args,
      supervision: policyOf(supervision),
      ...(thread !== undefined && { thread: sharedThreadName(thread, this.#parent.member) }),
    };
  }
}
