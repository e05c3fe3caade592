/** Turns the import of modules into the event of the Modules port, on any platform. */
import type { CompiledModule, ModulesEvent } from '../../runtime/ports/modules-port.ts';

/** Imports modules in order. `load` resolves with the exports of one. Never rejects. */
export async function importEach(
  compiled: readonly CompiledModule[],
  load: (module: CompiledModule) => Promise<unknown>,
): Promise<ModulesEvent> {
  const modules = [];
  for (const module of compiled) {
    const { url } = module;
    try {
      modules.push({ url, exports: (await load(module)) as Record<string, unknown> });
    } catch (cause) {
      return { type: 'failed', url, message: cause instanceof Error ? cause.message : String(cause) };
    }
  }
  return { type: 'imported', modules };
}
