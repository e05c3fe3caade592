/**
 * Compiles and checks a module that the user has named, such as that of a spawned actor or of scheduler plugins. A
 * module that cannot be imported is reported as ClusterOptionsError.
 */

import type { FabricEnvironment } from '../../runtime/fabric/environment.ts';
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import { ClusterOptionsError } from './options-error.ts';

export interface CheckedModule extends CompiledModule {
  /** The exports of an instance of the module that was loaded only to check it. */
  readonly exports: Readonly<Record<string, unknown>>;
}

/** Rejects with ClusterOptionsError, in which the module is called `name`. */
export function compileModule(
  environment: FabricEnvironment,
  specifier: string,
  name = specifier,
): Promise<CompiledModule> {
  return environment.compileModule(specifier).catch((error: Error) => refuse(name, error));
}

/** Compiles a module and runs it once. Rejects like `compileModule`. */
export async function checkModule(
  environment: FabricEnvironment,
  specifier: string,
  name: string,
): Promise<CheckedModule> {
  const compiled = await compileModule(environment, specifier, name);
  const event = await environment.importModules([compiled]);
  return event.type === 'failed' ? refuse(name, event) : { ...compiled, exports: event.modules[0]?.exports ?? {} };
}

function refuse(name: string, { message }: { readonly message: string }): never {
  throw new ClusterOptionsError(`${name} cannot be imported: ${message}`);
}
