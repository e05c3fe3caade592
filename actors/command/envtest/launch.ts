/** Starts the process of a cluster for tests, and connects with it. */
import { connect, type Socket } from 'node:net';
import { logIn, runInBackground } from '../background.ts';
import { removeSocket, takenName, takeWaiting } from './sockets.ts';

const connectPollMs = 10;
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
export async function openCluster(program: string, key: string): Promise<{ socket: Socket; name: string }> {
  const next = (): string | null => (isStandbyWanted() ? takeWaiting(key) : null);
  for (let name = next(); name !== null; name = next()) {
    const socket = await tryConnect(name);
    if (socket !== null) return { socket, name };
    // Its process was killed.
    removeSocket(name);
  }
  const name = takenName(launch(program, 'taken'));
  return { socket: await connectTo(name), name };
}

/** Connects with a process that may still be starting. */
async function connectTo(name: string): Promise<Socket> {
  const endMs = performance.now() + connectTimeoutMs;
  while (performance.now() < endMs) {
    const socket = await tryConnect(name);
    if (socket !== null) return socket;
    await new Promise((resolve) => setTimeout(resolve, connectPollMs));
  }
  throw new Error(`the process of the cluster does not answer: see ${logIn(process.cwd())}`);
}

/** Returns null if no process listens. */
export function tryConnect(path: string): Promise<Socket | null> {
  return new Promise((resolve) => {
    const socket = connect(path, () => resolve(socket));
    socket.on('error', () => resolve(null));
  });
}
