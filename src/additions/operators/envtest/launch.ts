/** Starts the process of a cluster for tests, and connects with it. */

import { logIn, runInBackground } from '../../../cli/background.ts';
import { connectIn } from '../../../cli/waiting/channel.ts';
import { type Taken, take } from '../../../cli/waiting/handshake.ts';
import { Deadline, realTime } from '../../../waiting/deadline.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import type { FromCluster, ToCluster } from './messages.ts';
import { socketName } from './sockets.ts';

/** A waiting process can still be loading its code, beside a compiler. A new one would take longer. */
const responseMs = 3_000;
const connectTimeoutMs = 20_000;

/**
 * Starts a process that runs `program`, the bundle of cluster-process.ts. `mode`: it waits for a test, or belongs to
 * the caller. It goes on when the caller ends. Returns its id.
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
