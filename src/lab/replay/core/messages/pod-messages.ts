/** Describes the traffic of pods, and what happens within them. */
import type { Traffic } from '../../../../runtime/host/traffic.ts';
import { shortened } from '../../../reports/core/format.ts';
import { type Description, described, mention, withContent } from '../run-message.ts';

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
  signal: 'gets',
  exit: 'exits',
  log: 'logs',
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

export function ofTraffic(
  { type, head, payload }: Traffic,
  ofPayload: (type: string, payload: unknown) => Description,
): Description {
  if (type === 'connection') return described(connectionEnds[head] ?? head, [mention('')]);
  const value = payload?.();
  if (type === 'note') {
    const whole = String(value);
    const line = shortened(whole.replace(/\n +at .*/g, '').replace(/[\p{Cc}\s]+/gu, ' '), lineMax);
    return described(notes[head] ?? head, [{ ...mention('', line), whole, ...withContent(whole) }]);
  }
  const [part = mention('')] = ofPayload(head, value).parts;
  if (type === 'response') return described('answer', [{ ...part, text: `${head} ${part.text}`.trimEnd() }]);
  // A path and a query can have the names that a trace is asked about.
  return described(head, [{ ...part, ...withContent(`${head} ${part.content ?? ''}`) }]);
}
