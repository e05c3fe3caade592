/** The children of a spawned actor. The host supervises them, and ends them when their parent crashes. */
import { Subscription, skip, take } from 'rxjs';
import {
  ArgumentError,
  anything,
  callback,
  fields,
  options,
  requireArgument,
  text,
} from '../../base/argument-checks.ts';
import type { StreamContext } from '../actor/actor.ts';
import type { Effect } from '../actor/effect.ts';
import { awaitStart, type Messenger, refTo } from './actor-ref.ts';
import type { ActorDefinition, ActorRef } from './define-actor.ts';
import { addressOf } from './definitions.ts';
import { encodePayload } from './payloads.ts';
import { type ChildOptions, nameProblem, policyOf, sharedThreadName, supervisionCheck } from './spawn-options.ts';
import { type SpawnedArgs, spawnedRoleName } from './spawned-args.ts';

const definitionCheck = fields({ module: text(), start: callback }, 'the result of defineActor');
const optionsCheck = options({ args: anything, supervision: supervisionCheck, thread: text('the name of a thread') });

interface Child {
  readonly path: string;
  /** Closed when the child has ended for good. */
  readonly life: Subscription;
  /** True after a fault has killed the child. It can come back, but its parent has seen it end and may replace it. */
  wasKilled: boolean;
}

export class Children {
  readonly #context: StreamContext<SpawnedArgs>;
  readonly #messenger: Messenger;
  readonly #emit: (effect: Effect) => void;
  /** The last child at each path, after those that it has replaced and whose end has not been reported yet. */
  readonly #children = new Map<string, readonly Child[]>();

  constructor(context: StreamContext<SpawnedArgs>, messenger: Messenger, emit: (effect: Effect) => void) {
    this.#context = context;
    this.#messenger = messenger;
    this.#emit = emit;
  }

  async spawn(name: string, actor: ActorDefinition, given: ChildOptions = {}): Promise<ActorRef> {
    requireArgument('spawn: name', text('the name of an actor'), name);
    requireArgument('spawn: actor', definitionCheck, actor);
    requireArgument('spawn: options', optionsCheck, given);
    const path = `${this.#context.self.path}/${name}`;
    const isTaken = this.#at(path)?.wasKilled === false;
    const problem = isTaken
      ? `${path} exists already: stop it first, or choose another name`
      : (nameProblem('an actor', name) ?? nameProblem('a thread', given.thread ?? name));
    if (problem !== null) throw new ArgumentError(`spawn: ${problem}`);
    const child = this.#start(path, actor, given);
    try {
      await awaitStart(this.#messenger, path);
    } catch (error) {
      await this.#stop(child);
      throw error;
    }
    const status$ = this.#context.watch$(path);
    child.life.add(status$.subscribe(({ status }) => (child.wasKilled ||= status === 'terminated')));
    return { ...refTo(this.#messenger, path), stop: () => this.#stop(child) };
  }

  /** Resolves when all children have ended. */
  async stopAll(): Promise<void> {
    await Promise.all([...this.#children.values()].flat().map((child) => this.#stop(child)));
  }

  /** Takes the input `childEnded`. */
  ended(path: string): void {
    const [child, ...later] = this.#children.get(path) ?? [];
    if (later.length === 0) this.#children.delete(path);
    else this.#children.set(path, later);
    child?.life.unsubscribe();
  }

  #at(path: string): Child | undefined {
    return this.#children.get(path)?.at(-1);
  }

  #start(path: string, actor: ActorDefinition, { args, supervision, thread }: ChildOptions): Child {
    const differing = { definition: addressOf(actor), args: encodePayload(args, 'spawn: options.args') };
    const place = thread === undefined ? {} : { thread: sharedThreadName(thread, this.#context.args.member) };
    const child: Child = { path, life: new Subscription(), wasKilled: false };
    const argsOf = (own: SpawnedArgs): SpawnedArgs => ({
      ...own,
      ...differing,
      modules: [{ ...own.modules[0], url: actor.module }],
    });
    const { args$ } = this.#context;
    const spawning = {
      type: 'spawn',
      path,
      role: spawnedRoleName,
      supervision: policyOf(supervision),
      ...place,
    } as const;
    if (this.#children.has(path)) this.#emit({ type: 'stop', path });
    args$.pipe(take(1)).subscribe((own) => this.#emit({ args: argsOf(own), ...spawning }));
    // The child follows the masters of the cluster through the arguments of its parent.
    child.life.add(
      args$.pipe(skip(1)).subscribe((own) => this.#emit({ type: 'reconfigure', path, args: argsOf(own) })),
    );
    this.#children.set(path, [...(this.#children.get(path) ?? []), child]);
    return child;
  }

  #stop(child: Child): Promise<void> {
    if (this.#at(child.path) === child) this.#emit({ type: 'stop', path: child.path });
    return new Promise((resolve) => child.life.add(() => resolve()));
  }
}
