/** Notices when code in a simulation starts work that ends in real time. Synchronous calls do no harm. */
import childProcess from 'node:child_process';
import crypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import net from 'node:net';
import zlib from 'node:zlib';
import type { Restore } from '../patch.ts';
import { unscoped } from './scope.ts';
import { patch } from './scoped-patch.ts';

export function noticeRealIo(): readonly Restore[] {
  const notice = (holder: object, name: string, call = name): Restore =>
    patch(holder, name, ({ onRealIo }, [target], real) => {
      // Loggers write to the standard output and error, and do not wait for that.
      if (holder !== fs || (target !== 1 && target !== 2)) onRealIo(call);
      return real();
    });
  const { subtle } = crypto.webcrypto;
  return [
    ...[fs, crypto, zlib].flatMap((module) => asynchronousTwins(module).map((name) => notice(module, name))),
    ...functionsOf(fs.promises).map((name) => notice(fs.promises, name)),
    ...functionsOf(Object.getPrototypeOf(subtle)).map((name) => notice(subtle, name, `subtle.${name}`)),
    ...['createReadStream', 'createWriteStream'].map((name) => notice(fs, name)),
    ...[dns, dns.promises].map((module) => notice(module, 'lookup')),
    notice(net.Socket.prototype, 'connect'),
    notice(net.Server.prototype, 'listen'),
    notice(dgram.Socket.prototype, 'bind'),
    notice(childProcess.ChildProcess.prototype, 'spawn'),
    // All callers of fetch share its timers and connections, so those must not belong to a simulation.
    patch(globalThis, 'fetch', ({ onRealIo }, _, real) => {
      onRealIo('fetch');
      return unscoped(real);
    }),
  ];
}

/** Returns names such as `readFile`, which has the twin `readFileSync`. `randomFill` is simulated instead. */
function asynchronousTwins(module: object): readonly string[] {
  return functionsOf(module).filter((name) => `${name}Sync` in module && name !== 'randomFill');
}

function functionsOf(holder: object): readonly string[] {
  return Object.keys(holder).filter(
    (name) => typeof Object.getOwnPropertyDescriptor(holder, name)?.value === 'function',
  );
}
