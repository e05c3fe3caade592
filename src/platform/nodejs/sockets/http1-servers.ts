/**
 * Makes HTTP/1.1 servers with TLS safe in threads that can end at any time. Node.js reads such a connection natively
 * and passes several records to its parser in a row. If the thread ended during one of them, the next one would abort
 * the process. So JavaScript reads the connections instead: a thread that has ended takes no more data. Without TLS,
 * there is only one piece at a time.
 */
import { Server } from 'node:https';
import type { Duplex } from 'node:stream';
import { replace } from '../patch.ts';

/** Must be called after the server has accepted the connection. */
export function readByStream(connection: Duplex): void {
  // No HTTP/1.1 server has accepted it.
  if (connection.listenerCount('data') === 0) return;
  // Node.js stops reading natively when somebody else wants the data, and does not begin again.
  connection.on('data', ignore).off('data', ignore);
}

/** Does this for all HTTPS servers that programs of this thread create. */
export function readAllByStream(): void {
  const emit = Server.prototype.emit as (...args: unknown[]) => boolean;
  replace(
    Server.prototype,
    'emit',
    function emitAndRead(this: Server, event: string | symbol, ...args: unknown[]): boolean {
      const isHeard = emit.call(this, event, ...args);
      if (event === 'secureConnection') readByStream(args[0] as Duplex);
      return isHeard;
    },
  );
}

function ignore(): void {}
