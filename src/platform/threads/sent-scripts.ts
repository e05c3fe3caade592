/**
 * Deduplicates the compiled code of users' modules on its way to a worker thread. The arguments of each spawned actor
 * contain its module's script, and thousands of actors can have the same one. The sender transmits a script once and
 * then only its name, and the receiver puts it back.
 */
import { must } from '../../base/assert.ts';
import type { ModuleScript, ModulesArgs } from '../../runtime/ports/modules-port.ts';

export class ScriptSender {
  readonly #sent = new Set<string>();

  /** Returns the arguments with only the names of the scripts that were sent before. */
  readonly convert = (args: unknown): unknown =>
    withScripts(args, (script) => {
      if (this.#sent.has(script.name)) return { name: script.name };
      this.#sent.add(script.name);
      return script;
    });
}

export class ScriptReceiver {
  readonly #received = new Map<string, ModuleScript>();

  /** Returns the arguments with their whole scripts. */
  readonly convert = (args: unknown): unknown =>
    withScripts(args, (script) => {
      if (!this.#received.has(script.name)) this.#received.set(script.name, script);
      return must(this.#received.get(script.name), 'a script that was sent');
    });
}

function withScripts(args: unknown, convert: (script: ModuleScript) => Pick<ModuleScript, 'name'>): unknown {
  const { modules = [] } = args as ModulesArgs;
  return {
    ...(args as object),
    modules: modules.map(({ url, script }) => ({ url, script: script && convert(script) })),
  };
}
