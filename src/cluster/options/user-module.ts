/** Prepares a module that the user has named. */
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import type { Environment } from './environment.ts';
import { ClusterOptionsError } from './options-error.ts';

export interface CheckedModule extends CompiledModule {
  /** Those of an instance that is only for checks. */
  readonly exports: Readonly<Record<string, unknown>>;
}

/** Rejects with ClusterOptionsError, in which the module is called `name`. */
export function compileModule(environment: Environment, specifier: string, name = specifier): Promise<CompiledModule> {
  return environment.compileModule(specifier).catch((error: Error) => refuse(name, error));
}

/** Compiles a module and runs it once. Rejects like `compileModule`. */
export async function checkModule(environment: Environment, specifier: string, name: string): Promise<CheckedModule> {
  const compiled = await compileModule(environment, specifier, name);
  const event = await environment.importModules([compiled]);
  return event.type === 'failed' ? refuse(name, event) : { ...compiled, exports: event.modules[0]?.exports ?? {} };
}

function refuse(name: string, { message }: { readonly message: string }): never {
  throw new ClusterOptionsError(`${name} cannot be imported: ${message}`);
}
