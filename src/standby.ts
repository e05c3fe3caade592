/**
 * The process that waits for the next `start` or `demo`. It works in the folder `.standby` until a command takes it.
 * Then it runs the cluster of that command, and no other.
 */
import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { switchIn } from './cli/standby/folder.ts';
import type { Call, ToCommand } from './cli/standby/messages.ts';
import type { Wanted } from './cli/standby/take-over.ts';
import { Offer } from './cli/waiting/handshake.ts';
import { ownFingerprint } from './cli/waiting/own-fingerprint.ts';

/** A process that no command takes ends after this time. */
const waitMs = 30 * 60_000;

process.title = 'threemaster prewarm';
const folder = process.cwd();
const offer = new Offer(ownFingerprint(), waitMs);
// `prewarm off` removes the switch before it looks for pid files.
if (!existsSync(switchIn(folder))) process.exit(0);

// The pid file comes first, so that a start can end this process while it loads its code.
await import('./additions/cli.ts');
const { warmUp } = await import('./cli/standby/warm-up.ts');
const { takeOver, wantedBy } = await import('./cli/standby/take-over.ts');
const { Home } = await import('./cli/home.ts');
const home = new Home({ THREEMASTER_HOME: dirname(folder) });
await warmUp();
const { accepted, channel } = await offer.taken<Call, Wanted, never, ToCommand>((call) => wantedBy(call, home));
await takeOver(channel, accepted);
