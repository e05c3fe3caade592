/**
 * Our stand-in for the `etcd` binary of envtest. It holds no data itself: it claims or starts a cluster process
 * (cluster-process.ts), keeps that alive until it ends, and answers health checks.
 */

import { etcdFlags } from './core/flag-tables.ts';
import { ineffectiveEtcdFlags } from './core/ineffective-flags.ts';
import { readFlags } from './core/read-flags.ts';
import { clientUrlsOf, serveHealthChecks } from './etcd-responses.ts';
import { openCluster } from './launch.ts';
import { socketName } from './sockets.ts';

export interface EtcdAddress {
  /** The bundle of cluster-process.ts. */
  readonly program: string;
  readonly key: string;
  /** The folder of the sockets, in which the process works. */
  readonly folder: string;
}

/** Runs until it gets a signal. Ends the process if the flags are wrong or the cluster ends. */
export async function runEtcd(given: readonly string[], address: EtcdAddress): Promise<void> {
  const flags = readFlags(etcdFlags, given);
  if (flags.type === 'refused') return exitWith(flags.text, flags.exitCode);
  // The shell script in front of this program prints the help itself.
  if (flags.type === 'help') return;
  const cluster = openCluster(address.program, address.key);
  const path = cluster.then(({ pid }) => `${address.folder}/${socketName(pid)}`);
  serveHealthChecks(clientUrlsOf(flags.values), path, (problem) => exitWith(`etcd: ${problem}\n`, 1));
  const { channel } = await cluster.catch((error: Error) => exitWith(`etcd: ${error.message}\n`, 1));
  channel.send({ type: 'hold', ineffective: ineffectiveEtcdFlags(flags.values) });
  await channel.closed;
  exitWith('etcd: the cluster has stopped\n', 1);
}

export function exitWith(text: string, code: number): never {
  process.stderr.write(text);
  process.exit(code);
}
