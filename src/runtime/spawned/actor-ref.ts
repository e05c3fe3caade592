/**
 * Implements `ActorRef`, the reference through which users send messages to a spawned actor. The user's program and the
 * actors use the same implementation, each with its own `Messenger`, which does the sending.
 */
import { defer, distinctUntilChanged, map, type Observable } from 'rxjs';
import { ArgumentError, number, requireArgument, text } from '../../base/argument-checks.ts';
import { timedOutText } from '../../base/wait-messages.ts';
import { parentOf } from '../actor/address.ts';
import { type SpawnedBody, stopRequest } from '../actor/control.ts';
import { AskFailedError, type SendFailure } from '../actor/failure.ts';
import type { AskOutcome } from '../actor/flow.ts';
import type { StreamSource, Watched } from '../actor/interactions.ts';
import { actorPath, decodePayload, encodePayload } from '../actor/payloads.ts';
import { reviveError } from '../actor/thrown.ts';
import { actorStream, type StreamEnd } from './actor-stream.ts';
import { markCallSite, traced } from './call-sites.ts';
import { callOptions } from './checked-calls.ts';
import { type ActorRef, type AskOptions, askTimeoutMs } from './define-actor.ts';
import { checkSpawned } from './messages.ts';
import type { BuiltIns } from './services.ts';

/** How the holder of a reference reaches other actors. */
export interface Messenger extends BuiltIns, Pick<StreamEnd, 'downstream' | 'drive' | 'observable'> {
  tell(to: string, body: SpawnedBody): void;
  ask(to: string, body: SpawnedBody, timeoutMs: number): Promise<AskOutcome<unknown>>;
  stream$(source: StreamSource<unknown>): Observable<unknown>;
  watch$(path: string): Observable<Watched>;
  /** Returns whether the holder is the parent of an actor, or the program. */
  readonly owns: (path: string) => boolean;
  /** The path of the actor that supervises the top-level actors. */
  readonly supervisor: string;
  /** Returns the reference that a received message gets. */
  readonly refTo: (path: string) => object;
  /** Returns the error for a wrong argument. */
  readonly wrongArgument: (message: string) => Error;
}

const messageType = text('the type of a message');
const askOptions = callOptions({ timeoutMs: number });

/** The methods need no `this`, so that they can be destructured. */
export function refTo(messenger: Messenger, to: string): ActorRef {
  const isSpawned = !messenger.isBuiltIn(to);
  const payload = (call: string, type: unknown, value: unknown, options?: unknown): unknown => {
    try {
      if (!isSpawned) checkSpawned(to, call, messenger);
      requireArgument('type', messageType, type);
      requireArgument('options', askOptions, options);
      return encodePayload(value, call === 'tell' || call === 'send' ? 'message' : 'request');
    } catch (error) {
      throw error instanceof ArgumentError ? messenger.wrongArgument(`${call}: ${error.message}`) : error;
    }
  };
  const request = (call: 'ask' | 'send', type: string, value: unknown, options?: AskOptions): Promise<unknown> =>
    traced(async () => {
      const asked = { type, request: payload(call, type, value, options) };
      const body = markCallSite<SpawnedBody>(call === 'ask' ? asked : { control: call, ...asked });
      const { timeoutMs = askTimeoutMs } = options ?? {};
      const outcome = await messenger.ask(to, body, timeoutMs);
      if (outcome.type === 'reply') return decodePayload(outcome.reply, messenger.refTo);
      throw askError(to, body, outcome.failure, timeoutMs);
    });
  const ref: ActorRef & { readonly [actorPath]: string } = {
    [actorPath]: to,
    name: to,
    status$: defer(() => messenger.watch$(to)).pipe(
      map(({ status }) => status),
      distinctUntilChanged(),
    ),
    tell: (type, message?) =>
      traced(() => messenger.tell(to, markCallSite({ type, message: payload('tell', type, message) }))),
    ask: (type, value?, options?) => request('ask', type, value, options),
    send: (type, value?, options?) => request('send', type, value, options) as Promise<void>,
    stream$(type, value?) {
      const body = traced(() => markCallSite({ type, request: payload('stream$', type, value) }));
      const open$: StreamEnd['open$'] = (credit, more$) =>
        messenger
          .stream$({ to, body, credit, more$, isReliable: true })
          .pipe(map((item) => decodePayload(item, messenger.refTo)));
      return actorStream({ open$, ...messenger });
    },
    stop: () => stopActor(messenger, to),
  };
  return ref;
}

/** Resolves when an actor has called its function. The request to one that is stopping fails with its end. */
export function askStart(messenger: Messenger, to: string): Promise<AskOutcome<unknown>> {
  return messenger.ask(to, { type: 'start', control: 'start' }, askTimeoutMs);
}

/** An actor that does not reply in time counts as started, because it may be paused, cut off or busy. */
export function startErrorOf(outcome: AskOutcome<unknown> | undefined): Error | null {
  return outcome?.type === 'failed' && outcome.failure.cause !== undefined ? reviveError(outcome.failure.cause) : null;
}

/**
 * The request follows the earlier messages to the actor's host. If that has no such actor, or dies, the supervisor of
 * the actor may still be about to start it again, so the request goes there next.
 */
async function stopActor(messenger: Messenger, path: string): Promise<void> {
  checkSpawned(path, 'stop', messenger);
  const body = stopRequest(path, messenger.owns(path));
  for (const to of [path, parentOf(path) ?? messenger.supervisor]) {
    const outcome = await messenger.ask(to, body, askTimeoutMs);
    if (outcome.type === 'reply') return;
    const { failure } = outcome;
    if (failure.code !== 'peerFailed' && failure.code !== 'noSuchActor')
      throw askError(path, body, failure, askTimeoutMs);
  }
}

function askError(to: string, { type, control }: SpawnedBody, failure: SendFailure, timeoutMs: number): AskFailedError {
  const awaited =
    control === undefined ? `a reply to "${type}"` : control === 'send' ? 'room in the mailbox' : 'its end';
  return new AskFailedError(to, failure, failure.code === 'deadlineExceeded' ? timedOutText(timeoutMs, awaited) : '');
}
