/** The patches that only a simulation with pods needs. All else reaches a pod through the modules that it is given. */
import { requireInternals } from '../internals.ts';
import type { Restore } from '../patch.ts';
import { unscoped } from '../scopes/scope.ts';
import { patch } from '../scopes/scoped-patch.ts';
import { addPatches, enterSimulation } from '../scopes/simulated-globals.ts';
import { simulateFetch } from './net/fetch.ts';
import { adaptHttpServer, simulateHttp } from './net/http.ts';
import { simulateLookups } from './net/names.ts';
import { simulateSockets } from './net/sockets.ts';

const patches = [
  () => simulateSockets(adaptHttpServer),
  simulateHttp,
  simulateFetch,
  simulateLookups,
  // `path.resolve` asks the real object.
  () =>
    patch(
      process,
      'cwd',
      (simulated, _, real) =>
        (simulated.process?.builtIn('node:process') as NodeJS.Process | undefined)?.cwd() ?? real(),
    ),
];

/** Must be called before a pod runs, and the result afterwards. */
export function enterPodSimulation(): Restore {
  for (const kind of ['sockets', 'HTTP messages', 'network modules'] as const) unscoped(() => requireInternals(kind));
  const leave = enterSimulation();
  addPatches(patches);
  return leave;
}
