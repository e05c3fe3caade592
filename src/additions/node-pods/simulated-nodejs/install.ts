/**
 * Installs the patches of the real Node.js process that only a simulation with pods needs. Everything else that is
 * simulated reaches the program of a pod through the built-in modules that it is given, without a global patch.
 */
import { requireInternals } from '../../../platform/nodejs/internals.ts';
import type { Restore } from '../../../platform/nodejs/patch.ts';
import { currentSimulation, unscoped } from '../../../platform/nodejs/scopes/scope.ts';
import { patch, route } from '../../../platform/nodejs/scopes/scoped-patch.ts';
import { addPatches, enterSimulation } from '../../../platform/nodejs/scopes/simulated-globals.ts';
import { TimeZones } from '../nodejs/time-zone.ts';
import { simulateMachineValues } from './machine-values.ts';
import { simulateFetch } from './net/fetch.ts';
import { adaptHttpServer, simulateHttp } from './net/http.ts';
import { simulateLookups } from './net/names.ts';
import { simulateSockets } from './net/sockets.ts';
import { guardDefinitions } from './shared-definitions.ts';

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
  // So does `util.parseArgs`.
  () => (['argv', 'execArgv'] as const).map((name) => route(process, name, (real) => podProcess()?.[name] ?? real)),
  separateTimeZones,
  simulateMachineValues,
  guardDefinitions,
];

function podProcess(): NodeJS.Process | undefined {
  return currentSimulation()?.process?.builtIn('node:process') as NodeJS.Process | undefined;
}

function separateTimeZones(): readonly Restore[] {
  const environmentOfPod = (): NodeJS.ProcessEnv | undefined => {
    const own = currentSimulation()?.process;
    return own?.isPod ? own.env : undefined;
  };
  const timeZones = new TimeZones(environmentOfPod);
  let ofPods: DateConstructor | undefined;
  const dateClass = (simulated: DateConstructor): DateConstructor =>
    environmentOfPod() === undefined ? simulated : (ofPods ??= timeZones.dateClass(simulated));
  return [
    ...timeZones.install(),
    route(globalThis, 'Date', dateClass),
    route(Date.prototype, 'constructor', dateClass),
  ];
}

/** Installs the patches before a pod runs. Call the returned function afterwards. */
export function enterPodSimulation(): Restore {
  for (const kind of ['sockets', 'HTTP messages', 'network modules'] as const) unscoped(() => requireInternals(kind));
  const leave = enterSimulation();
  addPatches(patches);
  return leave;
}
