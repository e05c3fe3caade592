/**
 * Implements `Platform`, the interface through which a cluster uses its JavaScript runtime, for browsers. It only
 * supports simulated clusters, and a seed gives the same run as on Node.js.
 */

import type { Platform } from '../../cluster/lifecycle/platform.ts';
import { needed } from '../../cluster/options/environment.ts';
import type { SimulatedRoles } from '../../kubernetes/simulated-ports/simulated-roles.ts';
import { noActorScopes } from '../../runtime/ports/actor-scopes.ts';
import { clearTimeout, setTimeout } from '../../waiting/real-timers.ts';
import { importEach } from '../io/user-modules/import-modules.ts';
import { loadModule } from '../io/user-modules/load-module.ts';

/** `roles` are those of actors/entries/simulation.ts. */
export function webPlatform(roles: SimulatedRoles): Platform {
  return {
    nextTurn: turns(),
    after(delayMs, run) {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    // Browsers do not tell what a page waits for, and have no asynchronous contexts.
    activeResources: () => [],
    captureContext: () => (run) => run(),
    compileModule: async (url) => ({ url }),
    importModules: (modules) =>
      importEach(modules, async ({ url }) => ({ url, exports: (await loadModule(url)) as Record<string, unknown> })),
    actorScopes: () => noActorScopes,
    warn: (text, type) => console.warn(`${type}: ${text}`),
    // Each set of bugs needs a copy of the code, and a page has only one.
    loadRoles: async (bugs) => needed(bugs.length === 0 ? roles : null, 'the option bugs'),
    os: null,
    services: null,
  };
}

/** Uses messages, because browsers delay nested timers by 4 ms. */
function turns(): Platform['nextTurn'] {
  const { port1, port2 } = new MessageChannel();
  const waiting: (() => void)[] = [];
  // A port with a listener keeps Node.js alive, so it has one only while somebody waits.
  const take = (): void => {
    waiting.shift()?.();
    if (waiting.length === 0) port1.removeEventListener('message', take);
  };
  return () =>
    new Promise((resolve) => {
      waiting.push(resolve);
      port1.addEventListener('message', take);
      port1.start();
      port2.postMessage(null);
    });
}
