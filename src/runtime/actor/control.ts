/**
 * The control requests to spawned actors, which are the actors that users write. These requests travel as asks, but the
 * runtime replies to them itself instead of calling a handler of the user.
 */
import type { Body } from './protocol.ts';

/** A message to a spawned actor. */
export interface SpawnedBody extends Body {
  /**
   * `send`: the message is a tell, and the reply comes when the mailbox has room. `start`: it comes when the actor's
   * function has been called. `stop`: see StopRequest.
   */
  readonly control?: 'send' | 'start' | 'stop';
}

/** Goes to the path of an actor, or to that of its supervisor. The reply comes when the actor has ended for good. */
export interface StopRequest extends SpawnedBody {
  readonly type: 'stop';
  readonly control: 'stop';
  /** The path of the actor. */
  readonly request: string;
  /** It comes from the actor's parent or from the program. Link faults do not affect it then. */
  readonly isFromOwner: boolean;
}

export function stopRequest(path: string, isFromOwner: boolean): StopRequest {
  return { type: 'stop', control: 'stop', request: path, isFromOwner };
}

export function isStopRequest(body: SpawnedBody): body is StopRequest {
  return body.control === 'stop';
}

export function isSend(body: SpawnedBody): boolean {
  return body.control === 'send';
}

export function isStart(body: SpawnedBody): boolean {
  return body.control === 'start';
}
