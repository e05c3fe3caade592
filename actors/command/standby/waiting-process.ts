/**
 * The process that waits for the next `start` or `demo`. It works in the folder `.standby` until a command takes it.
 * Then it runs the cluster of that command, and no other.
 */
import { existsSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { receive } from '../json-lines.ts';
import { switchIn } from './folder.ts';
import { type FromCommand, send } from './messages.ts';
import { ownFingerprint } from './own-fingerprint.ts';
import { announce, livingPidFilesIn, socketOf, stopWaiting } from './pid-files.ts';

/** A process that no command takes ends after this time. */
const waitMs = 30 * 60_000;

const leave = (): never => process.exit(0);

process.title = 'threemaster standby';
const folder = process.cwd();
const notice = announce(folder, ownFingerprint(), waitMs, leave);
// `standby off` removes the switch before it looks for notices.
if (!existsSync(switchIn(folder))) leave();
// Of several processes that were started at the same time, one stays.
const rivals = livingPidFilesIn(folder).toSorted((left, right) => left.process.pid - right.process.pid);
for (const rival of rivals.slice(0, -1)) stopWaiting(folder, rival);

// The notice comes first, so that a start can end this process while it loads its code.
const { warmUp } = await import('./warm-up.ts');
const { takeOver, wantedBy } = await import('./take-over.ts');
const { Home } = await import('../home.ts');
const home = new Home({ THREEMASTER_HOME: dirname(folder) });
await warmUp();

let isTaken = false;
const server = createServer(attend).listen(socketOf(notice));

function attend(socket: Socket): void {
  let begin = (): void => {};
  socket.on('error', () => {});
  receive<FromCommand>(socket, (message) => {
    if (message.type === 'begin') return begin();
    const wanted = isTaken ? null : wantedBy(message, home);
    if (wanted === null) return void socket.destroy();
    if (!notice.withdraw()) leave();
    isTaken = true;
    server.close();
    socket.on('close', leave);
    begin = () => {
      socket.off('close', leave);
      void takeOver(socket, message, wanted.invocation);
    };
    send(socket, { type: 'accepted', title: wanted.title });
  });
}
