/**
 * Starts the process that runs the cluster for an envtest suite (cluster-process.ts), or claims a spare one that was
 * started in advance, and connects to it. The stand-ins for `etcd` and `kube-apiserver` call it.
 */

import { logIn, runInBackground } from '../../../cli/background.ts';
import { connectIn } from '../../../cli/waiting/channel.ts';
import { type Taken, take } from '../../../cli/waiting/handshake.ts';
import { Deadline, realTime } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import type { FromCluster, ToCluster } from './messages.ts';
import { socketName } from './sockets.ts';

/**
 * How long a spare process gets to respond. It can still be loading its code while the Go compiler uses the CPUs, but a
 * new one would take even longer.
 */
const responseMs = 3_000;
const connectTimeoutMs = 20_000;

/**
 * Starts a detached process that runs `program`, the bundle of cluster-process.ts, and returns its pid. With the mode
 * `waiting` it is a spare that waits for a test, and with `taken` it belongs to the caller.
 */
export function launch(program: string, mode: 'waiting' | 'taken'): number {
  const child = runInBackground('.', [program, mode], process.env);
  if (child.pid === undefined) throw new Error(`${process.execPath} cannot be started`);
  return child.pid;
}

/** Returns whether processes that wait for a test may be started and used. */
export function isStandbyWanted(): boolean {
  return process.env['THREEMASTER_STANDBY'] !== 'off';
}

/** Returns a connection with a cluster that belongs to the caller: one that was started in advance, or a new one. */
export async function openCluster(program: string, key: string): Promise<Taken<FromCluster, ToCluster>> {
  const taken = isStandbyWanted() ? await take<FromCluster, ToCluster>('.', key, {}, responseMs) : null;
  if (taken !== null) return taken;
  const pid = launch(program, 'taken');
  const deadline = new Deadline(realTime, connectTimeoutMs);
  const channel = await waitUntil(deadline, () => connectIn<FromCluster, ToCluster>('.', socketName(pid)));
  if (channel !== null) return { channel, pid };
  throw new Error(`the cluster process is not responding: see ${logIn(process.cwd())}`);
}
