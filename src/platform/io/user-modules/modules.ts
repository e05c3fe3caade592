/**
 * Implements the Modules port, through which an actor imports the user's code, for Node.js. Each import creates new
 * instances of the user's files.
 */
import type { Address } from '../../../runtime/actor/address.ts';
import type { Port } from '../../../runtime/actor/port.ts';
import type { CompiledModule, ModulesArgs, ModulesEvent } from '../../../runtime/ports/modules-port.ts';
import { importEach } from './import-modules.ts';
import { instantiateModule } from './instantiate.ts';
import { sendCountsSoon } from './vitest/thread-counts.ts';

export { compileModule } from './compile.ts';

/** Opens the port and imports the modules at once. */
export function openModules(emit: (event: ModulesEvent) => void, _self: Address, { modules = [] }: ModulesArgs): Port {
  if (modules.length > 0) void importModules(modules).then(emit);
  return { handle: () => {}, close: sendCountsSoon };
}

/** Makes new instances of modules, in order. Never rejects. */
export function importModules(modules: readonly CompiledModule[]): Promise<ModulesEvent> {
  return importEach(modules, instantiateModule);
}
