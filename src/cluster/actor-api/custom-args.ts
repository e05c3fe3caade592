/** The arguments with which the runtime starts a spawned actor. */
import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { StoreRef } from '../../kubernetes/protocol/store.ts';
import type { CompiledModule, ModulesArgs } from '../../runtime/ports/modules-port.ts';
import type { DefinitionAddress } from './definitions.ts';

export const customRoleName = 'custom';

export interface CustomArgs extends ModulesArgs {
  /** The one module that has the actor. */
  readonly modules: readonly [CompiledModule];
  /** Null if the actor is the default export of the module. */
  readonly definition: DefinitionAddress | null;
  /** The encoded value of `context.args`. */
  readonly args: unknown;
  /** The master or node on which the actor lives. */
  readonly member?: string | undefined;
  /** Paths of API servers, the preferred ones first. */
  readonly apiServers: readonly ApiServerRef[];
  readonly replicas: readonly StoreRef[];
}
