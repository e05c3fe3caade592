/** Offers a command to the waiting process. This runs before the program is loaded, so it imports little. */
import { closeSync, openSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { mayHandOver } from '../../../src/tools/cli/standby/rules.ts';
import { receive } from '../json-lines.ts';
import { folderInUse } from './folder.ts';
import { send, type ToCommand } from './messages.ts';
import { ownFingerprint } from './own-fingerprint.ts';
import { livingPidFilesIn, socketOf } from './pid-files.ts';
import { Relay } from './relay.ts';

/** A waiting process answers within milliseconds, unless it is stopped or frozen. */
const answerMs = 500;

/** Resolves with the exit code of the command, or with null if no waiting process has run it. */
export async function handOver(): Promise<number | null> {
  const offered = mayHandOver(process.argv.slice(2)) ? offer() : null;
  if (offered === null) return null;
  const { socket, pid } = offered;
  return new Promise((end) => {
    let relay: Relay | null = null;
    const impatience = setTimeout(() => socket.destroy(), answerMs);
    receive<ToCommand>(socket, (message) => {
      if (message.type !== 'accepted') return relay?.take(message);
      clearTimeout(impatience);
      if (message.title !== null) process.title = message.title;
      relay = new Relay(socket, pid);
      send(socket, { type: 'begin' });
    });
    socket.on('close', () => {
      clearTimeout(impatience);
      end(relay === null ? null : relay.end());
    });
  });
}

/** Returns null if no process waits that is like this one. */
function offer(): { readonly socket: Socket; readonly pid: number } | null {
  try {
    const folder = folderInUse();
    if (folder === null) return null;
    const fingerprint = ownFingerprint();
    const notice = livingPidFilesIn(folder).find((each) => each.fingerprint === fingerprint);
    if (notice === undefined) return null;
    const call = { argv: process.argv, folder: process.cwd(), variables: process.env };
    const socket = connectIn(folder, socketOf(notice));
    send(socket, { type: 'offer', ...call });
    return { socket, pid: notice.process.pid };
  } catch {
    // If this is a problem for the start, too, the start reports it.
    return null;
  }
}

/** The path of a socket can have about 100 characters only, and that of the folder can be longer. */
function connectIn(folder: string, name: string): Socket {
  const descriptor = openSync(folder, 'r');
  return connect(`/proc/self/fd/${descriptor}/${name}`)
    .on('error', () => {})
    .on('close', () => closeSync(descriptor));
}
