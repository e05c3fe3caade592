/** Runs a compiled module of the user. */
import { must } from '../../../base/assert.ts';
import type { CompiledModule, ImportedModule } from '../../../runtime/ports/modules-port.ts';
import { ModuleGraph } from './module-graph.ts';
import { importPackage, loadedPackage } from './packages.ts';
import { programOf } from './program.ts';

/**
 * Resolves with a new instance of the file at `url`, in which all the user's files that it imports have new variables.
 * A file of a package has one instance for the whole thread.
 */
export async function instantiateModule({ url, script }: CompiledModule): Promise<ImportedModule> {
  const program = programOf(must(script, 'Node.js compiles all modules'));
  const entry = program.entryAt(url);
  if (entry.loader !== 'own') return { url, exports: loadedPackage(entry) ?? (await importPackage(entry)) };
  const instance = await new ModuleGraph(program).load(entry);
  return { url, exports: instance.namespace(true), definitions: instance.definitions };
}
