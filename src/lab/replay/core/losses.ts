/** Determines which fault has caused the loss of a message, so that its line in a trace can say so. */
import { isWithin } from '../../../runtime/actor/address.ts';
import type { Disturbance } from '../../../runtime/host/faults/link-faults.ts';
import { displayNameOf, isProgram, isUser } from './participants.ts';
import type { RunEvent, RunMessage } from './run-message.ts';

/** `planned` is what the faults of the cluster had decided for a message that is lost. */
export function faultOfLoss({ copies, rule }: Disturbance): string {
  if (rule === undefined) return copies === 0 ? 'the drop of this request' : 'a change of this run';
  const { fault = 'drop', from, to } = rule;
  const ends = [from, to].filter((end) => end !== '*').map(displayNameOf);
  if (fault === 'drop') return `the drop ${ends.length === 1 ? `at ${ends[0]}` : `from ${from} to ${to}`}`;
  return fault === 'isolate' ? `the isolation of ${ends[0]}` : 'the partition';
}

/** Adds the fault to a call of the user's code that was not sent, or whose receiver was dead when it arrived. */
export function withLoss(message: RunMessage, events: readonly RunEvent[]): RunMessage {
  const { from, to, type, atMs, lateMs = 0, lostTo, failure, isUnsent } = message;
  const isTell = type.startsWith('tell ');
  const isDelayedAsk = lateMs > 0 && failure?.code === 'peerFailed';
  if (lostTo !== undefined || !isUser(from) || !(isUnsent || isTell || isDelayedAsk)) return message;
  const last = (path: string, texts: RegExp): RunEvent | undefined =>
    events.findLast(
      (event) =>
        event.atMs <= atMs + lateMs &&
        texts.test(event.text) &&
        event.about.split(', ').some((end) => isWithin(path, end)),
    );
  if (isUnsent && isProgram(from) && !isTell && failure?.code !== 'noSuchActor') {
    const active = ['isolate', 'drop'].find((name) => last(from, new RegExp(`^${name} `))?.text === `${name} begins`);
    const fault = active === 'drop' ? 'the drop at' : 'the isolation of';
    return active === undefined ? message : { ...message, lostTo: `${fault} ${displayNameOf(from)}` };
  }
  const change = last(to, /^(killed|started|restarted)$/);
  if (change?.text !== 'killed') return message;
  return { ...message, fault: 'lost', lostTo: `the kill of ${displayNameOf(change.about)}` };
}
