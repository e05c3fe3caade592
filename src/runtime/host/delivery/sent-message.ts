/**
 * Builds the `messageSent` event, which describes one message between actors. A thread reports these events only while
 * the messages of its cluster are observed.
 */
import type { MessageKind } from '../../actor/actor.ts';
import type { Role } from '../../actor/role.ts';
import type { ThreadEvent } from '../thread-event.ts';
import { bodyTypeOf, type Envelope, operation } from './envelope.ts';

const operationNames = new Map<number, string>(Object.entries(operation).map(([name, code]) => [code, name]));

/** Returns the name of an envelope's first element. */
export function operationName(code: number): string {
  return operationNames.get(code) ?? '';
}

/** Returns the report of a message. `sender` is the role of the actor that sends it. */
export function sentMessage(
  sender: Role | undefined,
  from: string,
  to: string,
  envelope: Envelope,
  bytes: number,
): ThreadEvent {
  const described = envelope[0] === operation.tell ? sender?.describeTell?.(envelope[4]) : null;
  const kind: MessageKind = described ?? { kind: operationName(envelope[0]) };
  return { type: 'messageSent', from, to, operation: envelope[0], body: bodyTypeOf(envelope), bytes, ...kind };
}
