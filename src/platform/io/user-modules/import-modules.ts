/**
 * Imports the user's modules for an actor, and reports the result as the event of the Modules port
 * (src/runtime/ports/modules-port.ts). Node.js and browsers share this code.
 */
import type { CompiledModule, ImportedModule, ModulesEvent } from '../../../runtime/ports/modules-port.ts';

/** Imports modules in order. Never rejects. */
export async function importEach(
  compiled: readonly CompiledModule[],
  load: (module: CompiledModule) => Promise<ImportedModule>,
): Promise<ModulesEvent> {
  const modules = [];
  for (const module of compiled) {
    try {
      modules.push(await load(module));
    } catch (cause) {
      return { type: 'failed', url: module.url, message: cause instanceof Error ? cause.message : String(cause) };
    }
  }
  return { type: 'imported', modules };
}
