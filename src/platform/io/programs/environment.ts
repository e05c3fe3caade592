/** The variables of programs that are no Linux containers. */
import type { ProgramSpec } from '../../../runtime/ports/programs-port.ts';

export function environmentOf(
  { env, hostname }: ProgramSpec,
  path: string,
  home: string,
  ofImage: ProgramSpec['env'] = [],
): Record<string, string> {
  const own = { PATH: path, HOSTNAME: hostname, HOME: home };
  return { ...own, ...Object.fromEntries([...ofImage, ...env].map(({ name, value }) => [name, value])) };
}
