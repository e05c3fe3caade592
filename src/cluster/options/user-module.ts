/** Prepares a module that the user has named. */
import type { CompiledModule } from '../../runtime/ports/modules-port.ts';
import type { Environment } from './environment.ts';
import { ClusterOptionsError } from './options-error.ts';

export interface CheckedModule extends CompiledModule {
  /** Those of an instance that is only for checks. */
  readonly exports: Readonly<Record<string, unknown>>;
}

/** Compiles a module and runs it once. Rejects with ClusterOptionsError, in which the module is called `name`. */
export async function checkModule(
  environment: Environment,
  specifier: string,
  name = specifier,
): Promise<CheckedModule> {
  const refuse = ({ message }: { readonly message: string }): never => {
    throw new ClusterOptionsError(`${name} cannot be imported: ${message}`);
  };
  const compiled = await environment.compileModule(specifier).catch(refuse);
  const event = await environment.importModules([compiled]);
  return event.type === 'failed' ? refuse(event) : { ...compiled, exports: event.modules[0]?.exports ?? {} };
}
