/**
 * Chooses the messages that the printed trace shows when a test of a service (a user's program in pods) fails. Most
 * traffic repeats, so the trace shows what the violation names, what the faults have touched, and the points at which a
 * sender's requests begin to have another outcome.
 *
 * An exchange is a request with its reply, or a single message. A series is a group of exchanges with the same parties,
 * kind of request and outcome. A term is a word or id from the text of the violation.
 */

import { withoutNumbers } from '../../../../cluster/faults/core/requests.ts';
import type { RunViolation } from '../../../engine/core/violation.ts';
import { countText } from '../../../reports/core/format.ts';
import { hasName, isNumber } from '../../../stress/core/names.ts';
import { seconds } from '../lines.ts';
import { lossBeyondExt4 } from '../messages/pod-messages.ts';
import { withNamedItems } from '../messages/pod-objects.ts';
import { isProgram } from '../participants.ts';
import type { RunMessage, RunRecord } from '../run-message.ts';
import type { Explanation } from './explanation.ts';
import {
  contextOf,
  type Exchange,
  isAbout,
  isDisturbed,
  isInterrupted,
  silenceRemarks,
  valuesOf,
} from './interrupted-calls.ts';
import { isRead, lostUpdateIn } from './lost-updates.ts';
import { numericIdIn } from './numeric-ids.ts';
import { ownWritesIn } from './own-writes.ts';
import { isRoutine, isSame, Sessions } from './sessions.ts';
import { termsOf, vaguenessOf } from './terms.ts';

/** What a violation names. */
interface Named {
  readonly named: readonly Exchange[];
  /** The name that has found them. */
  readonly term: string | undefined;
  /** Also the names that are too common to identify an exchange, the best first. */
  readonly terms: readonly string[];
}

/** How many exchanges are shown for each reason. */
const shownMax = {
  named: 8,
  laterWrites: 2,
  triggers: 4,
  interrupted: 2,
  disturbed: 5,
  processes: 8,
  losses: 6,
  logs: 6,
  probes: 4,
  news: 8,
  changes: 8,
  subscriptions: 3,
};
/** A word of the violation that is in more exchanges identifies none of them. */
const commonFrom = 24;
const stackFrame = /:\d+:\d+$/;
/** A fault at a request begins this soon after it, also if it waits for the reply or looks up its pods. */
const triggerWithinMs = 15;
/** The stop of the cluster kills all containers within this time, which is no part of a failure. */
const stopWithinMs = 50;
const processEvents: ReadonlySet<string> = new Set(['starts', 'has loaded', 'gets', 'exits']);

const losses: ReadonlySet<string> = new Set(['is stopped at', 'loses', lossBeyondExt4]);
const fileChanges: ReadonlySet<string> = new Set(['writes', 'truncates', 'renames', 'deletes', 'syncs']);
const databaseEvents: ReadonlySet<string> = new Set(['flushes', 'waits']);
const advice = 'To list all about a name or a pod, replay with --about';
const ext4Remark =
  'A loss that is marked "not on ext4" needs a weaker file system than ext4 in its default mode. ' +
  'POSIX allows it, and other losses of the unsynced data may cause the same failure on ext4.';

/** Returns null if no pod has done anything. */
export function explainService(record: RunRecord, violation: RunViolation, end: number): Explanation | null {
  const traffic = trafficUntil(record, violation, end);
  if (traffic.length === 0) return null;
  const replies = new Map(traffic.map((message) => [message.answers, message]));
  const all = traffic.flatMap((message): Exchange[] => {
    const reply = replies.get(message.number);
    return message.answers !== undefined ? [] : [reply === undefined ? [message] : [message, reply]];
  });
  const firstFault = beforeFirstFault(record, traffic);
  const series = [...Map.groupBy(all, seriesOf).values()];
  const { named, term, terms, central, focus = end, name } = subjectOf(all, violation);
  const nearest = (some: readonly Exchange[], count: number): readonly Exchange[] =>
    some.toSorted(([one], [other]) => Math.abs(one.number - focus) - Math.abs(other.number - focus)).slice(0, count);
  const bounds = (isWanted: (exchange: Exchange) => boolean): readonly Exchange[] =>
    series.flatMap((same) => [...new Set([same[0], same.at(-1)])] as Exchange[]).filter(isWanted);
  // A series that has an exchange which the violation names is already represented by that one.
  const unnamed = series.filter((same) => !same.some((exchange) => central.includes(exchange)));
  const changes = unnamed.flatMap((same) => changesIn(same, firstFault)).filter((each) => !isImplied(each, named));
  const triggers = nearest(triggersIn(record, all), shownMax.triggers);
  const logs = bounds(([{ type }]) => type === 'logs');
  const chosen = new Set([
    ...central,
    ...triggers,
    ...failedProbesIn(series, firstFault).slice(0, shownMax.probes),
    ...all
      .filter(([{ from, traffic: type }]) => type === 'request' && isProgram(from))
      .slice(-1)
      .filter((last) => unnamed.some((same) => same.includes(last))),
    ...nearest(
      series.flatMap((same) => nearest(same.filter(isDisturbed), 1)),
      shownMax.disturbed,
    ),
    ...nearest(
      all.filter(([{ type, number }]) => processEvents.has(type) && number > firstFault),
      shownMax.processes,
    ),
    ...nearest(
      all.filter(([{ type }]) => losses.has(type)),
      shownMax.losses,
    ).flatMap((loss) => [loss, ...lostChanges(loss[0], all)]),
    ...nearest(logs, shownMax.logs),
    ...newLogLinesIn(nearest(logs, Infinity), firstFault).slice(0, shownMax.news),
    ...changes.toSorted(([one], [other]) => one.number - other.number).slice(0, shownMax.changes),
  ]);
  const interrupted = [...chosen].filter((each) => isInterrupted(each, triggers));
  for (const each of nearest(interrupted, shownMax.interrupted).flatMap((call) => contextOf(call, all, term)))
    chosen.add(each);
  const needsTerm = named.length > 0;
  const { messages, suffixes, remarks } = withSessions(traffic, series, { named: central, terms, needsTerm }, chosen);
  const subject = { violation: violation.text, central: [...central, ...interrupted], shown: [...chosen], focus };
  const isNamed = (item: string): boolean => hasName(violation.text, item) || terms.some((each) => hasName(item, each));
  const lines = [...messages.map((each) => withNamedItems(each, isNamed)), ...ownWritesIn(record, end, subject)];
  return {
    selection: {
      messages: lines.sort((one, other) => one.number - other.number),
      remarks: [],
      end,
      leftOut: 0,
      hasAllFaults: true,
      suffixes,
    },
    topic: { has: () => true },
    foot: [
      ...remarks,
      ...startRemarks(messages, traffic),
      ...silenceRemarks(record, all),
      ...(traffic.some(({ type }) => type === lossBeyondExt4) ? [ext4Remark] : []),
      `(${countText(traffic.length - messages.length, 'other message')} of pods omitted. ${advice} ${name}.)`,
    ],
  };
}

/**
 * Adds the exchanges about a numeric id to those that a violation names. `focus` is the number of the message around
 * which the trace is built, and `name` the best one for `--about`.
 */
function subjectOf(
  all: readonly Exchange[],
  violation: RunViolation,
): Named & { readonly central: readonly Exchange[]; readonly focus: number | undefined; readonly name: string } {
  const { named, term, terms } = namedIn(all, violation);
  const { id, isLabelled = false, exchanges = [] } = numericIdIn(all, violation) ?? {};
  // A bare number is the last resort, because it is more often an amount than an id.
  const central = isLabelled || vaguenessOf(term ?? '') > 0 ? [...named, ...exchanges] : named;
  const name = (isLabelled && vaguenessOf(terms[0] ?? '') > 0 ? id : terms[0]) ?? 'NAME';
  return { named, term, terms, central, focus: (isLabelled ? central : named)[0]?.[0].number, name };
}

/** Returns the messages of the chosen exchanges and of their context in sessions, with what their lines add. */
function withSessions(
  traffic: readonly RunMessage[],
  series: readonly (readonly Exchange[])[],
  { named, terms, needsTerm }: Omit<Named, 'term'> & { readonly needsTerm: boolean },
  chosen: ReadonlySet<Exchange>,
): { readonly messages: RunMessage[]; readonly suffixes: Map<number, string>; readonly remarks: readonly string[] } {
  const all = series.flat().sort(([one], [other]) => one.number - other.number);
  const sessions = new Sessions(all);
  const race = lostUpdateIn(all, sessions, { terms, needsTerm });
  const context = sessions.contextOf(named, [...chosen]);
  const lost = sessions.lostSubscriptions().slice(0, shownMax.subscriptions);
  const shown = new Set([...chosen, ...[context, race, ...lost].flatMap(({ exchanges }) => exchanges)]);
  const suffixes = new Map(series.flatMap((same) => suffixesOf(same, shown)));
  for (const [number, text] of [...context.suffixes, ...race.suffixes])
    suffixes.set(number, `${suffixes.get(number) ?? ''}${text}`);
  const messages = [...new Set([...shown].flatMap((exchange) => withFileChanges(exchange, traffic)))];
  return { messages, suffixes, remarks: lost.map(({ remark }) => remark) };
}

/**
 * Returns where each kind of failed probe begins, and where it does so after the first fault, the latest first. A
 * process refuses its probes at each start until it listens, so refusals come last, and none from before a fault.
 */
function failedProbesIn(series: readonly (readonly Exchange[])[], firstFault: number): readonly Exchange[] {
  const isRefusal = ([{ parts }]: Exchange): boolean => parts[0]?.text.endsWith('connection refused') === true;
  return series
    .filter((same) => same[0]?.[0].type === 'fails')
    .flatMap(
      (same) => [...new Set([same[0], same.find(([{ number }]) => number > firstFault) ?? same[0]])] as Exchange[],
    )
    .filter((probe) => !isRefusal(probe) || probe[0].number > firstFault)
    .sort((one, other) => Number(isRefusal(one)) - Number(isRefusal(other)) || other[0].number - one[0].number);
}

/** Returns one of each kind of line that pods have logged since the first fault, because replicas say the same. */
function newLogLinesIn(logs: readonly Exchange[], firstFault: number): readonly Exchange[] {
  const later = logs.filter(([{ number }]) => number > firstFault);
  return [...Map.groupBy(later, ([{ parts }]) => withoutNumbers(parts[0]?.text ?? '')).values()].flatMap((same) =>
    same.slice(0, 1),
  );
}

/**
 * Returns whether an exchange adds nothing to the database statements that the violation names: it is the same
 * statement from another replica, or a login, BEGIN or COMMIT, which are shown with their transaction anyway.
 */
function isImplied(exchange: Exchange, named: readonly Exchange[]): boolean {
  const statements = named.filter(([{ connection }]) => connection !== undefined);
  const kindOf = ([{ type }, reply]: Exchange): string => `${withoutNumbers(type)} ${outcomeOf(reply)}`;
  return statements.some((each) => isRoutine(exchange) || kindOf(each) === kindOf(exchange));
}

/** Explains the first refusal by a pod whose process had not started yet. */
function startRemarks(shown: readonly RunMessage[], traffic: readonly RunMessage[]): readonly string[] {
  const eventsOf = ({ from }: RunMessage): readonly RunMessage[] =>
    traffic.filter((each) => each.from === from && processEvents.has(each.type));
  const early = shown
    .filter(({ type, from, to }) => type === 'refuses the connection' && from !== to)
    .find((refusal) => {
      const events = eventsOf(refusal);
      const next = events.find(({ number }) => number > refusal.number);
      const last = events.findLast(({ number }) => number < refusal.number);
      return last?.type === 'starts' && (next === undefined || next.type === 'has loaded');
    });
  const remedy = 'A Service routes to such a pod unless it has a readiness probe.';
  return early === undefined
    ? []
    : [`${early.from} has refused ${early.number} because it did not listen yet. ${remedy}`];
}

/**
 * Adds the faults and the restarts of pods to some messages, and folds the equal replies to a check that is retried.
 * Returns null if none of them is of a pod.
 */
export function inServiceContext(
  record: RunRecord,
  about: readonly RunMessage[],
): Pick<Explanation['selection'], 'messages' | 'suffixes' | 'hasAllFaults'> | null {
  if (!about.some(({ traffic }) => traffic !== undefined)) return null;
  const between = record.messages.slice(about[0]?.number, about.at(-1)?.number);
  const restarts = between.filter(
    ({ traffic, type }) => traffic === 'note' && (processEvents.has(type) || losses.has(type)),
  );
  const replyOf = (message?: RunMessage): string | undefined =>
    message?.traffic === 'response'
      ? [message.from, message.to, message.fault, message.parts[0]?.content].join()
      : undefined;
  const messages: RunMessage[] = [];
  const repeats = new Map<number, number>();
  for (const message of [...new Set([...about, ...restarts])].sort((one, other) => one.number - other.number)) {
    const last = messages.at(-1);
    if (last === undefined || replyOf(message) === undefined || replyOf(message) !== replyOf(last))
      messages.push(message);
    else repeats.set(last.number, (repeats.get(last.number) ?? 1) + 1);
  }
  const suffixes = new Map([...repeats].map(([number, count]) => [number, ` (${count} times)`]));
  return { messages, suffixes, hasAllFaults: true };
}

function trafficUntil(record: RunRecord, violation: RunViolation, end: number): readonly RunMessage[] {
  // A client fails at the very moment at which its connection is refused, and so does a probe.
  const isLastCause = ({ traffic, type, atMs }: RunMessage): boolean =>
    (traffic === 'connection' || (traffic === 'note' && type === 'fails')) && atMs === violation.atMs;
  const stoppedMs = record.events.find(({ text }) => text === 'stopped')?.atMs ?? Infinity;
  const isOfStop = ({ type, atMs }: RunMessage): boolean =>
    violation.atMs === null && type === 'exits' && stoppedMs - atMs < stopWithinMs;
  return record.messages.filter((each, index) =>
    index < end ? each.traffic !== undefined && !isOfStop(each) : isLastCause(each),
  );
}

/** Returns the number of the last message before any fault. A container's crash counts too, but is no cluster event. */
function beforeFirstFault({ events }: RunRecord, traffic: readonly RunMessage[]): number {
  const event = events.find(({ text }) => /begins|^killed|^paused/.test(text));
  // An exit with code 0 is no fault, because init containers and Jobs end that way.
  const exit = traffic.find(({ type, parts }) => type === 'exits' && parts[0]?.text !== 'with code 0');
  return exit === undefined ? (event?.after ?? 0) : Math.min(exit.number - 1, event?.after ?? Infinity);
}

/**
 * Returns the last request or file operation before each fault, if it is so close that the fault may have waited for
 * it.
 */
function triggersIn({ events }: RunRecord, all: readonly Exchange[]): readonly Exchange[] {
  const calls = all.filter(
    ([{ traffic, type }]) => traffic === 'request' || traffic === 'bytes' || fileChanges.has(type),
  );
  return events
    .filter(({ text }) => text.endsWith(' begins'))
    .flatMap(({ after, atMs, about }) => {
      const recent = calls.filter(([call]) => call.number <= after && atMs - call.atMs < triggerWithinMs);
      const last = recent.findLast(([{ from, to }]) =>
        about.split(', ').some((target) => target === from || target === to),
      );
      return recent.length === 0 ? [] : [last ?? (recent.at(-1) as Exchange)];
    });
}

/** Returns the last calls that have changed the file of a loss, because they show which sync is missing. */
function lostChanges({ number, from, parts }: RunMessage, all: readonly Exchange[]): readonly Exchange[] {
  const path = /\/[^\s,]+/.exec(parts[0]?.text ?? '')?.[0] ?? '';
  const isOfFile = (call: RunMessage): boolean => call.parts[0]?.text.split(' ').includes(path) === true;
  return all
    .filter(([call]) => call.number < number && call.from === from && fileChanges.has(call.type) && isOfFile(call))
    .slice(-2);
}

/** Returns the exchanges with the rarest words of the violation. Of those that repeat, two are enough. */
function namedIn(all: readonly Exchange[], violation: RunViolation): Named {
  const about = (term: string): readonly Exchange[] => {
    const found = all.filter((exchange) => isAbout(exchange, term));
    const repeated = Map.groupBy(found, (exchange) => `${seriesOf(exchange)} ${exchange[0].parts[0]?.content}`);
    return [...repeated.values()].flatMap((same) => same.slice(0, isRead(same[0]?.[0].type ?? '') ? 1 : 2));
  };
  // A plain word, such as `alice`, is a name if a request has it as a value.
  const values = new Set(all.flatMap(([request]) => (request.traffic === 'request' ? valuesOf(request) : [])));
  const isId = (term: string): boolean => vaguenessOf(term) === 0;
  const names = termsOf(violation, (term) => about(term).length > 0)
    .filter((term) => (isId(term) ? !stackFrame.test(term) : !isNumber(term) && values.has(term)))
    .map((term) => ({ term, found: about(term) }))
    .sort((one, other) => vaguenessOf(one.term) - vaguenessOf(other.term) || one.found.length - other.found.length);
  const rare = names.filter(({ found }) => found.length < commonFrom);
  const groups = rare.some(({ term }) => isId(term)) ? rare.filter(({ term }) => isId(term)) : rare;
  const found = [...new Set(groups.slice(0, 2).flatMap((group) => group.found))];
  // A library's bookkeeping queries can use up the limit, so the shortest later writes are added: they are likely the
  // user's own.
  const laterWrites = found
    .slice(shownMax.named)
    .filter(([{ type }]) => !isRead(type))
    .sort((one, other) => lengthOf(one) - lengthOf(other));
  const named = [...found.slice(0, shownMax.named), ...laterWrites.slice(0, shownMax.laterWrites)];
  return { named, term: groups[0]?.term, terms: [...new Set([...groups, ...names].map(({ term }) => term))] };
}

function lengthOf(exchange: Exchange): number {
  return exchange.reduce((sum, message) => sum + (message?.parts[0]?.content?.length ?? 0), 0);
}

/** Equal for exchanges of the same parties with the same kind of request and the same outcome. */
function seriesOf([{ from, to, type, traffic, parts }, reply]: Exchange): string {
  // The status of a probe is its outcome.
  const text = traffic === 'note' ? `${type} ${parts[0]?.text}` : type;
  const what = type === 'fails' ? text : withoutNumbers(text);
  return [isProgram(from) ? withoutNumbers(from) : from, to, what, outcomeOf(reply)].join();
}

function outcomeOf(reply: RunMessage | undefined): string | undefined {
  return reply?.parts[0]?.text.slice(0, 3);
}

/** Returns the first exchange of a series that a fault has begun, or else the last one of a series among pods. */
function changesIn(same: readonly Exchange[], firstFault: number): readonly Exchange[] {
  const [first, reply] = same[0] as Exchange;
  if (first.traffic === 'note' || first.traffic === 'connection') return [];
  if ((reply ?? first).number > firstFault) return same.slice(0, 1);
  return isProgram(first.from) || /^GET (?!.*watch=)/.test(first.type) ? [] : same.slice(-1);
}

/**
 * Returns an exchange with the writes and syncs that its receiver made for it, which show what was durable at the
 * reply.
 */
function withFileChanges([request, reply]: Exchange, traffic: readonly RunMessage[]): readonly RunMessage[] {
  if (request.traffic !== 'request') return [request];
  const later = traffic.filter(({ number, to }) => number > request.number && to === request.to);
  const isNextRequest = ({ traffic: type, connection }: RunMessage): boolean =>
    type === 'request' && (request.connection === undefined || isSame(connection, request.connection));
  const end = (reply ?? later.find(isNextRequest))?.number ?? Infinity;
  const changes = later.filter(
    ({ type, number, connection }) =>
      (fileChanges.has(type) || databaseEvents.has(type)) &&
      number < end &&
      (connection === undefined || isSame(connection, request.connection)),
  );
  return reply === undefined ? [request, ...changes.slice(0, 4)] : [request, ...changes.slice(-4), reply];
}

function suffixesOf(same: readonly Exchange[], chosen: ReadonlySet<Exchange>): readonly (readonly [number, string])[] {
  const [first] = same[0] as Exchange;
  const [last] = same.at(-1) as Exchange;
  return same
    .filter((exchange) => chosen.has(exchange))
    .map(([message, reply]) => {
      const unanswered = message.traffic === 'request' && reply === undefined ? ' (no reply)' : '';
      const position =
        message === first
          ? ` (first of ${same.length} similar until ${seconds(last.atMs)})`
          : message === last
            ? ` (last of ${same.length} similar)`
            : '';
      return [message.number, unanswered + (same.length > 2 ? position : '')];
    });
}
