/** The Modules port, with the module loader of Node.js. */
import type { Address } from '../../runtime/actor/address.ts';
import type { Port } from '../../runtime/actor/port.ts';
import type { ModulesArgs, ModulesEvent } from '../../runtime/ports/modules-port.ts';
import { loadModule } from './load-module.ts';

/** Opens the port and imports the modules at once. */
export function openModules(emit: (event: ModulesEvent) => void, _self: Address, { modules = [] }: ModulesArgs): Port {
  if (modules.length > 0) void importModules(modules).then(emit);
  return { handle: () => {}, close: () => {} };
}

/** Imports modules in order. Never rejects. */
export async function importModules(urls: readonly string[]): Promise<ModulesEvent> {
  const modules = [];
  for (const url of urls) {
    try {
      modules.push({ url, exports: (await loadModule(url)) as Record<string, unknown> });
    } catch (cause) {
      return { type: 'failed', url, message: cause instanceof Error ? cause.message : String(cause) };
    }
  }
  return { type: 'imported', modules };
}
