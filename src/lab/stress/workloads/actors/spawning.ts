/**
 * The arguments and options with which the stress workload `actors` spawns its test actor (`scripted-actor.ts`), both
 * from the test program and from parent actors.
 */
import { must } from '../../../../base/assert.ts';
import type { ChildOptions } from '../../../../runtime/spawned/spawn-options.ts';
import type { ActorSettings } from '../../core/actors/episode.ts';

/** The name of the error with which a script crashes its actor. */
export const scriptedCrash = 'ScriptedCrash';

export interface ScriptedArgs {
  /** The names of the journal, and of the lock and the keys of the workload. */
  readonly journal: string;
  readonly lock: string;
  readonly actors: readonly ActorSettings[];
  /** The call that has spawned this actor. */
  readonly spawn: string;
}

export function spawnOptions(
  args: Omit<ScriptedArgs, 'spawn'>,
  path: string,
  thread: string | null,
  spawn: string,
): ChildOptions & { readonly args: ScriptedArgs } {
  const { supervision } = must(
    args.actors.find((settings) => settings.path === path),
    'an actor of the episode',
  );
  return { args: { ...args, spawn }, supervision, ...(thread !== null && { thread }) };
}
