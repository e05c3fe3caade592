/** The arguments with which the runtime starts a spawned actor. */
import type { CompiledModule, ModulesArgs } from '../ports/modules-port.ts';
import { type Position } from './native-definitions.ts';

export const spawnedRoleName = 'spawned';

/** The layers above add what their services need. A child inherits that, and follows its changes. */
export interface SpawnedArgs extends ModulesArgs {
  /** The one module that has the actor. */
  readonly modules: readonly [CompiledModule];
  /** Null if the actor is the default export of the module. */
  readonly definition: DefinitionAddress | null;
  /** The encoded value of `context.args`. */
  readonly args: unknown;
  /** The member on which the actor lives. */
  readonly member?: string | undefined;
  /** The path of the actor that supervises the top-level actors. */
  readonly supervisor: string;
}

/** The arguments that a child does not inherit. Its code is among the files of its parent's module. */
export interface OwnArgs extends Pick<SpawnedArgs, 'definition' | 'args'> {
  readonly modules: readonly [Pick<CompiledModule, 'url'>];
}

export function childArgs(parent: SpawnedArgs, { modules: [{ url }], definition, args }: OwnArgs): SpawnedArgs {
  return { ...parent, modules: [{ ...parent.modules[0], url }], definition, args };
}

/** Plain data that identifies a definition in every instance of its module. */
export interface DefinitionAddress {
  /** The URL of the module. */
  readonly module: string;
  /** Absent for the default export. */
  readonly position?: Position;
}
