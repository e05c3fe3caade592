/** Finds the programs that benchmarks need. `main.ts` reports a missing one, and goes on with the next benchmark. */
import { delimiter } from 'node:path';
import { findProgram } from '../test/support/installed.ts';

export class MissingProgramError extends Error {}

const remedies = {
  etcd: 'run "apt-get install etcd-server"',
  etcdctl: 'run "apt-get install etcd-client"',
  h2load: 'run "apt-get install nghttp2-client"',
  'kube-apiserver': 'set KUBEBUILDER_ASSETS to a folder with etcd and kube-apiserver',
  postgres: 'run "apt-get install postgresql", or set PG_CONFIG to its pg_config',
  'redis-server': 'run "apt-get install redis-server"',
  'redis-cli': 'run "apt-get install redis-tools"',
  cc: 'run "apt-get install build-essential"',
} as const;

/** Returns the path of a program in `firstFolder` or in the user's PATH. Throws MissingProgramError. */
export function needProgram(name: keyof typeof remedies, firstFolder = ''): string {
  const path = findProgram(name, remedies[name], { PATH: `${firstFolder}${delimiter}${process.env['PATH'] ?? ''}` });
  if (path === null) throw new MissingProgramError(`${name} is not in the PATH: ${remedies[name]}`);
  return path;
}
