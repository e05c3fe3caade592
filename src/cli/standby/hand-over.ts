/**
 * Hands `threemaster start` or `demo` over to the standby process of `threemaster prewarm`, if one is waiting, because
 * its code is already warm. This runs before the rest of the CLI is loaded, so it imports little.
 */

import { type Taken, take } from '../waiting/handshake.ts';
import { ownFingerprint } from '../waiting/own-fingerprint.ts';
import { mayHandOver } from './core/rules.ts';
import { folderInUse } from './folder.ts';
import type { Call, ToCommand } from './messages.ts';
import { Relay } from './relay.ts';

/** The process listens only when it is warm, and then responds within milliseconds. */
const responseMs = 500;

/** Resolves with the exit code of the command, or with null if no waiting process has run it. */
export async function handOver(): Promise<number | null> {
  // If an error is a problem for the start, too, the start reports it.
  const taken = mayHandOver(process.argv.slice(2)) ? await takeWaiting().catch(() => null) : null;
  if (taken === null) return null;
  const { channel, pid } = taken;
  const relay = new Relay(channel.socket, pid);
  channel.receive((message) => relay.take(message));
  await channel.closed;
  return relay.end();
}

async function takeWaiting(): Promise<Taken<ToCommand, never> | null> {
  const folder = folderInUse();
  const call: Call = { argv: process.argv, folder: process.cwd(), variables: process.env };
  return folder === null ? null : take(folder, ownFingerprint(), call, responseMs);
}
