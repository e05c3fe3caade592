/**
 * Describes the network traffic of simulated pods, and events within them such as starts and file operations, for the
 * message log of a run.
 */
import type { Blockers, Connection, Traffic } from '../../../../runtime/host/traffic.ts';
import { shortened } from '../../../reports/core/format.ts';
import { displayNameOf } from '../participants.ts';
import { type Description, described, mention, withContent } from '../run-message.ts';
import { ofPayload } from './actor-messages.ts';
import { type Abridge, ofObjects } from './pod-objects.ts';

/** The type of a loss that needs a file system with weaker guarantees than ext4. */
export const lossBeyondExt4 = 'loses (not on ext4)';

const lineMax = 160;
const connectionEnds: Readonly<Record<string, string>> = {
  close: 'closes the connection',
  'close without a reply': 'closes the connection before the reply',
  ECONNRESET: 'resets the connection',
  ECONNREFUSED: 'refuses the connection',
  ETIMEDOUT: 'is silent until the connection times out',
};
const notes: Readonly<Record<string, string>> = {
  start: 'starts',
  load: 'has loaded',
  signal: 'gets',
  exit: 'exits',
  log: 'logs',
  probe: 'fails',
  exec: 'fails',
  create: 'creates',
  delete: 'deletes',
  rename: 'renames',
  write: 'writes',
  truncate: 'truncates',
  setattr: 'sets the attributes of',
  sync: 'syncs',
  flush: 'flushes',
  wait: 'waits',
  interrupted: 'is stopped at',
  lost: 'loses',
  lostBeyondExt4: lossBeyondExt4,
};

export function ofTraffic({ type, head, payload, blockers, isOfApi }: Traffic, abridge: Abridge): Description {
  if (type === 'connection') return described(connectionEnds[head] ?? head, [mention('')]);
  const value = payload?.();
  if (type === 'note') {
    const whole = String(value);
    const text = whole.replace(/\n +at .*/g, '').replace(/[\p{Cc}\s]+/gu, ' ');
    const line = `${blockers === undefined ? '' : waitText(blockers)}${shortened(text, lineMax)}`;
    return described(notes[head] ?? head, [{ ...mention('', line), whole, ...withContent(whole) }]);
  }
  const [part = mention('')] = isOfApi ? [ofObjects(value, abridge)] : ofPayload(head, value, abridge).parts;
  if (type === 'response') return described('answer', [{ ...part, text: `${head} ${part.text}`.trimEnd() }]);
  // A path and a query can have the names that a trace is asked about.
  return described(head, [{ ...part, ...withContent(`${head} ${part.content ?? ''}`) }]);
}

/** Returns a name such as `connection 2 of pod/bank-0`. */
export function connectionText(connection: Connection | undefined): string {
  if (connection === undefined) return "a process in the server's pod";
  return `connection ${connection.number} of ${displayNameOf(connection.client)}`;
}

function waitText({ direct, roots }: Blockers): string {
  const clause = (words: string, some: Blockers['direct']): string =>
    some.length === 0 ? '' : `, ${words} ${some.map(connectionText).join(' and ')}`;
  return `for a lock${clause('blocked by', direct)}${clause('which waits for', roots)}, in `;
}
