/** Defines actors, and finds a definition again in another instance of its module. */
import { callback, requireArgument, textMatching } from '../../base/argument-checks.ts';
import type { ActorBehaviour, ActorContext, ActorDefinition } from './define-actor.ts';

/**
 * Defines an actor, which must be the default export of its module. Pass `import.meta.url` as `module`: the code is
 * reloaded from there on each restart. `start` is called once per incarnation, and messages are queued until it has
 * finished.
 * @example const greeter = defineActor(import.meta.url, () => ({ asks: { greet: (name: string) => `Hi ${name}` } }));
 */
export function defineActor<Args, Behaviour extends ActorBehaviour>(
  module: string,
  start: (context: ActorContext<Args>) => Behaviour | Promise<Behaviour>,
): ActorDefinition<Args, Behaviour> {
  requireArgument('defineActor: module', textMatching(/:/, 'import.meta.url'), module);
  requireArgument('defineActor: start', callback, start);
  return { module, start };
}
