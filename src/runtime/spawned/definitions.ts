/**
 * Defines actors, and finds a definition again in another instance of its module. A function cannot be sent to a
 * thread, so a definition is addressed by its position among those that the top-level code of its module creates.
 */
import { callback, requireArgument, textMatching } from '../../base/argument-checks.ts';
import { currentEvaluationKey, type Evaluation, type ImportedModule } from '../ports/modules-port.ts';
import type { ActorBehaviour, ActorContext, ActorDefinition } from './define-actor.ts';
import { nativeDefinitions, type Position, recordNativeDefinition } from './native-definitions.ts';
import type { DefinitionAddress } from './spawned-args.ts';

/** What `defineActor` was called with. The position is null if no other instance of the module has the definition. */
interface Origin {
  readonly module: string;
  readonly start: unknown;
  readonly position: Position | null;
}

/** A thread can have several copies of this package, which must understand each other's definitions. */
const originKey = Symbol.for('threemaster.origin');
const loader = globalThis as { readonly [currentEvaluationKey]?: () => Evaluation | undefined };

const advice =
  'Call defineActor(import.meta.url, ...) in the top-level code of that module, and pass what varies as `args` of spawn';

/**
 * Defines an actor. Call it in the top-level code of a module, and pass `import.meta.url` as `module`: the code is
 * reloaded from there on each restart. A module can define several actors, and need not export them. `start` is called
 * once per incarnation, and messages are queued until it has finished.
 * @example const greeter = defineActor(import.meta.url, () => ({ asks: { greet: (name: string) => `Hi ${name}` } }));
 */
export function defineActor<Args, Behaviour extends ActorBehaviour>(
  module: string,
  start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>,
): ActorDefinition<Args, Behaviour> {
  requireArgument('defineActor: module', textMatching(/:/, 'import.meta.url'), module);
  requireArgument('defineActor: start', callback, start);
  const definition = { module, start };
  const origin: Origin = { module, start, position: record(definition) };
  return Object.assign(definition, { [originKey]: origin });
}

/**
 * Returns the address of a definition. An object that `defineActor` has not made stands for the default export of its
 * `module`. Throws TypeError if a new instance of the module would not create the definition.
 */
export function addressOf(definition: Pick<ActorDefinition, 'module'>): DefinitionAddress {
  const { module, start, [originKey]: origin } = definition as ActorDefinition & { readonly [originKey]?: Origin };
  if (origin === undefined) return { module };
  if (origin.position !== null && origin.module === module && origin.start === start)
    return { module, position: origin.position };
  throw new TypeError(
    `this actor was not defined while ${module} was being loaded, so it cannot be loaded from there. ${advice}`,
  );
}

/** Returns the URL of the file that is being loaded again on this thread, if it has defined an actor. */
export function reloadingActorFile(): string | undefined {
  const evaluation = loader[currentEvaluationKey]?.();
  return evaluation?.definitions.length === 0 ? undefined : evaluation?.url;
}

/** Returns the definition at an address from an instance of its module. Throws TypeError if the instance has none. */
export function findDefinition(imported: ImportedModule, { module, position }: DefinitionAddress): ActorDefinition {
  if (position === undefined) return defaultDefinition(imported);
  const definitions = (imported.definitions ?? nativeDefinitions(module)) as readonly ActorDefinition[];
  const { index, total } = position;
  const definition = definitions[index !== total && repeatsFirst(definitions) ? total % definitions.length : index];
  if (definition !== undefined) return definition;
  throw new TypeError(
    `this actor is definition ${index + 1} of ${module}, but a new instance of that module creates ${definitions.length}. ${advice}`,
  );
}

function record(definition: { readonly module: string }): Position | null {
  const evaluation = loader[currentEvaluationKey]?.();
  if (evaluation?.url !== definition.module) return recordNativeDefinition(definition);
  const index = evaluation.definitions.push(definition) - 1;
  return { index, total: index };
}

/** If one instance runs its first `defineActor` again, as in a loop, then a repeat is no sign of a new instance. */
function repeatsFirst([first, ...others]: readonly ActorDefinition[]): boolean {
  return others.some(({ start }) => String(start) === String(first?.start));
}

function defaultDefinition({ url, exports: { default: actor } }: ImportedModule): ActorDefinition {
  if (typeof (actor as Partial<ActorDefinition> | null)?.start === 'function') return actor as ActorDefinition;
  throw new TypeError(`the default export of ${url} must be the result of defineActor, but is ${typeof actor}`);
}
