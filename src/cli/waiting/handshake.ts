/**
 * The handshake by which a caller claims a process that waits in the background with warm code: `threemaster start`
 * claims one that `prewarm` has left, and our `etcd` for envtest claims a spare cluster process. The process belongs to
 * one caller only, and both sides agree on that:
 *
 *   caller                         process
 *     request              ---->   closes the connection, unless it accepts the request and can remove its pid file
 *     gives up after a time <---   'accepted'
 *     'confirmed'          ---->   begins. If the connection closes instead, it ends
 */

import { createServer } from 'node:net';
import { isProcessRunning } from '../../platform/data-directory/process-identity.ts';
import { Channel, connectIn } from './channel.ts';
import { announce, livingPidFilesIn, type OwnPidFile, pidFilesIn, socketOf, stopWaiting } from './pid-files.ts';

const leave = (): never => process.exit(0);

export interface Taken<Incoming, Outgoing> {
  readonly channel: Channel<Incoming, Outgoing>;
  readonly pid: number;
}

/**
 * Takes the process that waits in a folder with this key. Resolves with null if there is none, if it refuses, or if it
 * does not respond within `responseMs`, for example because it is stopped.
 */
export async function take<Incoming, Outgoing>(
  folder: string,
  key: string,
  request: object,
  responseMs: number,
): Promise<Taken<Incoming, Outgoing> | null> {
  const pidFile = livingPidFilesIn(folder).find((each) => each.key === key);
  const channel = pidFile === undefined ? null : await connectIn(folder, socketOf(pidFile));
  if (pidFile === undefined || channel === null) return null;
  const timeout = setTimeout(() => {
    channel.socket.destroy();
    // Otherwise the next caller would wait for it, too.
    stopWaiting(folder, pidFile);
  }, responseMs);
  channel.send(request);
  const response = await channel.next();
  clearTimeout(timeout);
  if (response === null) return null;
  channel.send('confirmed');
  return { channel: channel as Channel<Incoming, Outgoing>, pid: pidFile.process.pid };
}

/**
 * Offers this process to callers, while it waits in its working directory. The process ends when its pid file is
 * removed, or after `waitMs`.
 */
export class Offer {
  readonly #pidFile: OwnPidFile;

  /** One process waits for each key. Of several, the one that has waited longest stays. */
  constructor(key: string, waitMs: number) {
    const folder = process.cwd();
    this.#pidFile = announce(folder, key, waitMs, leave);
    const rivals = pidFilesIn(folder)
      .filter((each) => each.key === key)
      .toSorted((left, right) => left.endsAtMs - right.endsAtMs || left.process.pid - right.process.pid);
    const first = rivals.find((each) => isProcessRunning(each.process));
    for (const each of rivals) if (each !== first) stopWaiting(folder, each);
    if (first?.name !== this.#pidFile.name) leave();
  }

  /** Resolves with the first caller for whose request `accept` returns something. */
  taken<Request, Accepted, Incoming, Outgoing>(
    accept: (request: Request) => Accepted | null,
  ): Promise<{ readonly accepted: Accepted; readonly channel: Channel<Incoming, Outgoing> }> {
    return new Promise((resolve) => {
      const handleCaller = async (channel: Channel<unknown, unknown>): Promise<void> => {
        const request = await channel.next();
        const accepted = request === null || !server.listening ? null : accept(request as Request);
        if (accepted === null) return void channel.socket.destroy();
        if (!this.#pidFile.withdraw()) leave();
        server.close();
        channel.send('accepted');
        if ((await channel.next()) === null) leave();
        resolve({ accepted, channel: channel as Channel<Incoming, Outgoing> });
      };
      const server = createServer((socket) => void handleCaller(new Channel(socket))).listen(socketOf(this.#pidFile));
    });
  }
}
