/** The window and the backlog of a link: docs/reference/actors.md, "Mailboxes and back-pressure". */
import { expect, test } from 'vitest';
import type { Effect, Overflow } from '../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../src/runtime/actor/input.ts';
import {
  linkBacklogBytesMax,
  linkBacklogMessagesMax,
  linkWindowBytes,
  linkWindowMessages,
} from '../../../src/runtime/actor/limits.ts';
import { noHostFaults } from '../../../src/runtime/host/faults/host-faults.ts';
import { askTwo, echo, nothing, onStart, startPair } from './scripted-actor.ts';

const note = (message: unknown, overflow: Overflow = 'reject'): Effect => ({
  type: 'send',
  to: 'b/two',
  body: { type: 'note', message },
  overflow,
});
const notes = (count: number, overflow?: Overflow) => Array.from({ length: count }, (_, n) => note(n, overflow));
const messageOf = ({ body }: { body: unknown }) => (body as { message: unknown }).message;

/** Lets `a/one` emit the effects while the thread of `b/two` is paused, and then resumes it. */
function sendToPaused(effects: Effect[], two = echo, pauseMs = 10) {
  const { universe, scripted } = startPair(onStart(...effects), two);
  universe.pauseThread('b');
  universe.runFor(pauseMs);
  universe.resumeThread('b');
  universe.runFor(50);
  return {
    scripted,
    told: scripted.of('b/two', 'tell').map(messageOf),
    failures: scripted.of('a/one', 'askFailed').map(({ failure }) => failure.code),
    deadLetters: universe.thread('a')?.host.kernel.deadLetters.counts(),
  };
}

test('behind a full window, messages wait in order, and a full backlog rejects further ones', () => {
  const accepted = linkWindowMessages + linkBacklogMessagesMax - 1;
  const effects = [...notes(accepted), askTwo(1), askTwo(2), note('rejected')];
  const { scripted, told, failures, deadLetters } = sendToPaused(effects);
  expect(told).toEqual(Array.from({ length: accepted }, (_, n) => n));
  expect(scripted.of('a/one', 'reply').map(({ id }) => id)).toEqual([1]);
  expect(failures).toEqual(['mailboxFull']);
  expect(deadLetters).toEqual({ mailboxFull: 2 });
});

test('the backlog is also limited in bytes', () => {
  const large = [linkWindowBytes, linkBacklogBytesMax].map((length) => note(new Uint8Array(length)));
  const { told, failures } = sendToPaused([...large, askTwo(1)]);
  expect(told).toHaveLength(2);
  expect(failures).toEqual(['mailboxFull']);
});

test('a waiting tell is replaced by one with the same key', () => {
  const keyed = [note('old', { coalesce: 'x' }), note('other', { coalesce: 'y' }), note('new', { coalesce: 'x' })];
  const { told, deadLetters } = sendToPaused([...notes(linkWindowMessages), ...keyed]);
  expect(told.slice(linkWindowMessages)).toEqual(['other', 'new']);
  expect(deadLetters).toEqual({ displaced: 1 });
});

test('with dropOldest, a full backlog loses its oldest tell', () => {
  const { told } = sendToPaused([...notes(linkWindowMessages), ...notes(linkBacklogMessagesMax + 2, 'dropOldest')]);
  expect(told.slice(linkWindowMessages)).toEqual(Array.from({ length: linkBacklogMessagesMax }, (_, n) => n + 2));
});

test('an actor can ask while its large replies use up the window', () => {
  const question = (id: number): Effect => ({ type: 'ask', to: 'a/one', id, body: { type: 'list' }, timeoutMs: 100 });
  const one = (input: Input): Effect[] =>
    input.type === 'ask'
      ? [{ type: 'reply', request: input.request, body: new Uint8Array(linkWindowBytes) }, askTwo(input.request)]
      : [];
  const { universe, scripted } = startPair(one, (input) => [
    ...onStart(question(1), question(2))(input),
    ...echo(input),
  ]);
  universe.runFor(50);
  expect(scripted.of('b/two', 'reply')).toHaveLength(2);
  expect(scripted.of('a/one', 'reply')).toHaveLength(2);
});

test('a message as large as the window does not wait for a refill that is not due', () => {
  const { universe, scripted } = startPair(onStart(note('small'), note(new Uint8Array(linkWindowBytes))), nothing);
  universe.runFor(50);
  expect(scripted.of('b/two', 'tell')).toHaveLength(2);
});

test('the cancellation of a waiting ask arrives after it', () => {
  const { scripted, failures } = sendToPaused([...notes(linkWindowMessages), askTwo(1)], nothing, 200);
  expect(failures).toEqual(['deadlineExceeded']);
  expect(scripted.of('b/two', 'cancelled')).toHaveLength(1);
});

test('asks that a fault rejects release their window credit', () => {
  const large = { verb: 'create', bytes: new Uint8Array(linkWindowBytes) };
  const { universe, scripted } = startPair((input) => {
    if (input.type === 'started') return [askTwo(1, large)];
    return input.type === 'reply' && input.id === 1 ? [askTwo(2, 'next')] : [];
  }, echo);
  const refusals = [{ of: 'b/two', chance: 1, verbs: ['create'], reply: 'refused' }];
  universe.setHostFaults({ ...noHostFaults, refusals });
  universe.runFor(50);
  expect(scripted.of('a/one', 'reply').map(({ body }) => body)).toEqual(['refused', 'next']);
});
