/**
 * Finds the context that the trace of a failed service must show around a pod's request that a fault has interrupted:
 * the neighbouring requests, the retries, and the requests that overtook it. `service-trace.ts` uses this.
 */
import { memberOf } from '../../../../runtime/actor/address.ts';
import { seconds } from '../lines.ts';
import type { RunMessage, RunRecord } from '../run-message.ts';
import { mentions } from './terms.ts';

/** A request with its reply, or a single message. */
export type Exchange = readonly [RunMessage, RunMessage?];

const overtakersMax = 4;

export function isDisturbed(exchange: Exchange): boolean {
  const [{ traffic, type, from, to }] = exchange;
  // A pod refuses its own exec probes while it starts.
  if (traffic === 'connection') return type !== 'closes the connection' && (from !== to || !type.startsWith('refuses'));
  return exchange.some((each) => each?.fault !== undefined || each?.heldUntilMs !== undefined);
}

export function isAbout(exchange: Exchange, term: string): boolean {
  return exchange.some((each) => each?.parts.some((part) => mentions(part, term)));
}

/** Returns the first values in a payload, without the names of its fields and the text of its statement. */
export function valuesOf({ parts }: RunMessage): readonly string[] {
  return parts.flatMap(({ name, related }) => [name, ...related]).filter((value) => value !== '');
}

/** `triggers` are the exchanges at which faults have begun. */
export function isInterrupted(exchange: Exchange, triggers: readonly Exchange[]): boolean {
  return isCallOfPod(exchange) && (triggers.includes(exchange) || isDisturbed(exchange) || exchange[1] === undefined);
}

/** Returns the exchanges that show the effect of an interrupted call. `term` is what the violation names. */
export function contextOf(call: Exchange, all: readonly Exchange[], term: string | undefined): readonly Exchange[] {
  const ofTerm = term === undefined ? [] : all.filter((exchange) => isAbout(exchange, term));
  return [...stepsAround(call, all), ...overtakersOf(call, ofTerm)];
}

/** A pod that waits on a half-open connection leaves nothing to show, so the trace says that it is silent. */
export function silenceRemarks({ events }: RunRecord, all: readonly Exchange[]): readonly string[] {
  const kill = events.find(({ text }) => text.startsWith('killed'));
  if (kill === undefined) return [];
  const lastOf = new Map(all.map(([message]) => [message.from, message]));
  return [...lastOf.values()]
    .filter(({ number, to }) => number <= kill.after && memberOf(to) === kill.about)
    .filter((last) => isCallOfPod([last]))
    .map(
      ({ from, atMs }) =>
        `${from} has sent nothing since ${seconds(atMs)}. The kill of ${kill.about} closed no connection, so it may still be waiting.`,
    );
}

function isCallOfPod([{ from, traffic }]: Exchange): boolean {
  return traffic === 'request' && from.startsWith('pod/');
}

/** Returns the calls of the same pod before and after this one, and the retries of both steps. */
function stepsAround([call]: Exchange, all: readonly Exchange[]): readonly Exchange[] {
  const own = all.filter((exchange) => isCallOfPod(exchange) && exchange[0].from === call.from);
  const before = own.findLast(([{ number }]) => number < call.number);
  const later = own.filter(([{ number }]) => number > call.number);
  const retryOf = (step?: RunMessage): Exchange | undefined => later.find(([{ type }]) => type === step?.type);
  return [before, later[0], retryOf(before?.[0]), retryOf(call)].filter((step) => step !== undefined);
}

/** Returns those of `some` that began while a call was waiting, and then the last one, which shows the result. */
function overtakersOf([call, reply]: Exchange, some: readonly Exchange[]): readonly Exchange[] {
  const meanwhile = some.filter(([{ number }]) => number > call.number && number < (reply?.number ?? 0));
  return meanwhile.length === 0 ? [] : [...meanwhile.slice(-overtakersMax), ...some.slice(-1)];
}
