/**
 * Builds the environment variables for the programs of the runtimes `worker` and `process`, which are not Linux
 * containers.
 */

import type { MachineVariables } from '../../../kubernetes/ports/container-thread.ts';
import type { ProgramSpec } from '../../../kubernetes/ports/programs-port.ts';
import { serverVariables } from '../../../kubernetes/ports/server-catalog.ts';
import { imagePath } from '../images/launch.ts';

export { imagePath };

export function machineVariables(): MachineVariables {
  const others = ['HOME', 'XDG_CACHE_HOME', ...serverVariables].map((name) => [name, process.env[name] ?? '']);
  return { PATH: process.env['PATH'] ?? imagePath, ...Object.fromEntries(others) };
}

export function environmentOf(
  { env, hostname }: Pick<ProgramSpec, 'env' | 'hostname'>,
  path: string,
  home: string,
  ofImage: ProgramSpec['env'] = [],
): Record<string, string> {
  const own = { PATH: path, HOSTNAME: hostname, HOME: home };
  return { ...own, ...Object.fromEntries([...ofImage, ...env].map(({ name, value }) => [name, value])) };
}
