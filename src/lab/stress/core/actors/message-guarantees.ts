/**
 * Checks the actor runtime's guarantees about messages, streams and watches, for the stress workload `actors`. Each
 * check reads the journal of one test case, in which all actors have noted what they did and saw. In an entry, `by` is
 * the incarnation that wrote it and `at` its position.
 */
import { program } from './episode.ts';
import type { Entry, Facts, Guarantee, Journal, Verb } from './journal.ts';

const handled: ReadonlySet<Verb> = new Set(['tell', 'send', 'ask', 'subscribe']);
const definiteCodes: ReadonlySet<string> = new Set(['noSuchActor', 'mailboxFull', 'unknownQuestion']);

export const messageGuarantees: readonly Guarantee[] = [
  { claim: 'what one actor sends to another arrives in order, at most once', unless: ['datagrams'], violations: order },
  { claim: 'terminated comes after the last message', unless: ['datagrams'], violations: terminatedLast },
  { claim: 'a tell is handled or becomes a dead letter', unless: ['kills', 'losses', 'datagrams'], violations: tells },
  { claim: 'a payload arrives as it was sent', violations: payloads },
  { claim: 'no more handlers are in progress than concurrency allows', violations: concurrency },
  { claim: 'a request that has failed definitely was not handled', violations: definiteFailures },
  { claim: 'a request has its own reply, and a stream has no gap', violations: replies },
  { claim: 'each request and stream ends once', needsSimulation: true, isEventual: true, violations: outcomes },
  { claim: 'a watcher learns the current status', needsSimulation: true, isEventual: true, violations: statuses },
];

function messageOf({ verb, sequence, sender }: Entry<'received'>): string {
  return `${verb} ${sequence} of ${sender}`;
}

/** Replies, items and statuses pass the messages that wait for a handler. */
function mayHaveWaited(journal: Journal, { by, verb }: Entry<'received'>): boolean {
  if (!handled.has(verb)) return false;
  const { concurrency: limit, startMs } = journal.settingsOf(journal.pathOf(by));
  return limit !== null || startMs > 0;
}

/** An item waits at its publisher for credit, or for its retransmission. The program only orders what it awaits. */
function mayBeLate({ verb, index = 0, by }: Entry<'received'>, facts: Facts): boolean {
  if (verb === 'subscribe') return facts.losses;
  return verb === 'item' && (index >= 64 || facts.losses || by === program);
}

function* order(journal: Journal, facts: Facts): Iterable<string> {
  const received = journal.all('received').filter((entry) => !mayBeLate(entry, facts));
  for (const entries of Map.groupBy(received, ({ sender, by }) => `${sender} ${by}`).values()) {
    let latest: Entry<'received'> | undefined;
    let latestHandled: Entry<'received'> | undefined;
    for (const entry of entries) {
      const rival = mayHaveWaited(journal, entry) ? latestHandled : latest;
      if (rival !== undefined && rival.sequence >= entry.sequence)
        yield `${entry.by} received ${messageOf(entry)} after ${messageOf(rival)}`;
      if (entry.sequence > (latest?.sequence ?? 0)) latest = entry;
      if (handled.has(entry.verb)) latestHandled = entry;
    }
  }
}

function watchesOf(journal: Journal) {
  const reports = Map.groupBy(journal.all('status'), ({ by, watch }) => `${by} ${watch}`);
  return journal.all('watching').map((watch) => ({ seen: reports.get(`${watch.by} ${watch.watch}`) ?? [], ...watch }));
}

/** A watch that has seen the actor run reports the end of the incarnation that it began with, or of a later one. */
function* terminatedLast(journal: Journal, facts: Facts): Iterable<string> {
  for (const { by, at, path, seen } of watchesOf(journal)) {
    const watched = journal.incarnationsAt(path).findLast((started) => started.at < at);
    const end = seen.find(({ status }) => status === 'terminated');
    if (watched === undefined || end === undefined || seen[0]?.status !== 'running') continue;
    // The statuses of a predecessor can still be on their way.
    const hasPredecessor = journal.incarnationsAt(path)[0] !== watched;
    if (journal.positionOf(watched.by, 'aborted') < at || (hasPredecessor && facts.delays)) continue;
    const late = journal.all('received').find((entry) => {
      const isAfterEnd = entry.at > end.at && entry.by === by && entry.sender === watched.by;
      if (hasPredecessor && seen.findLast((status) => status.at < entry.at)?.status === 'running') return false;
      return isAfterEnd && !mayHaveWaited(journal, entry) && !(facts.losses && mayBeLate(entry, facts));
    });
    if (late !== undefined) yield `${by} received ${messageOf(late)} after the status terminated of ${path}`;
  }
}

/** An incarnation that has begun to end may be unable to send, and a `send` that has failed may be lost. */
function* tells(journal: Journal, facts: Facts): Iterable<string> {
  const done = new Set(journal.all('outcome').flatMap((each) => (each.code === 'done' ? keyOf(each) : [])));
  for (const verb of ['tell', 'send'] as const) {
    const ofVerb = <Each extends { readonly verb: Verb }>(all: readonly Each[]) => all.filter((it) => it.verb === verb);
    const received = Map.groupBy(ofVerb(journal.all('received')), ({ by }) => journal.pathOf(by));
    for (const [path, sent] of Map.groupBy(ofVerb(journal.all('sent')), ({ to }) => to)) {
      const certain = sent.filter((entry) => {
        const endAt = Math.min(journal.positionOf(entry.by, 'aborted'), journal.positionOf(entry.by, 'crashing'));
        return verb === 'tell' ? entry.at < endAt : done.has(keyOf(entry));
      });
      const count = received.get(path)?.length ?? 0;
      const dead = facts.deadLetters(path, verb);
      if (count + dead < certain.length || count + dead > sent.length)
        yield `of ${sent.length} ${verb}s to ${path}, ${count} were handled and ${dead} became dead letters`;
    }
  }
}

function* payloads(journal: Journal): Iterable<string> {
  for (const entry of journal.all('received'))
    if (entry.isAltered === true) yield `${entry.by} received another value than was sent in ${messageOf(entry)}`;
}

function* concurrency(journal: Journal): Iterable<string> {
  for (const { by, inProgress = 0 } of journal.all('received')) {
    const limit = inProgress === 0 ? null : journal.settingsOf(journal.pathOf(by)).concurrency;
    if (limit !== null && inProgress > limit) yield `${by} had ${inProgress} handlers in progress, not ${limit}`;
  }
}

function keyOf({ by, sequence }: { readonly by: string; readonly sequence: number }): string {
  return `${sequence} of ${by}`;
}

function* definiteFailures(journal: Journal): Iterable<string> {
  const received = new Set(journal.all('received').map(({ sender, sequence }) => keyOf({ by: sender, sequence })));
  for (const outcome of journal.all('outcome')) {
    const { code, definite } = outcome;
    if (definite !== undefined && definite !== definiteCodes.has(code)) yield `${code} has definite: ${definite}`;
    if (definite === true && received.has(keyOf(outcome)))
      yield `request ${keyOf(outcome)} failed with ${code}, but was handled`;
  }
}

function* replies(journal: Journal): Iterable<string> {
  const answers = journal.all('received').filter(({ request }) => request !== undefined);
  const byRequest = Map.groupBy(answers, ({ by, request = 0 }) => keyOf({ by, sequence: request }));
  for (const [request, received] of byRequest)
    if (received.some(({ index = 0 }, position) => index !== position))
      yield `request ${request} received the items ${received.map(({ index = 0 }) => index).join(', ')}`;
  for (const outcome of journal.all('outcome'))
    if (outcome.code === 'wrong') yield `request ${keyOf(outcome)} ended with a wrong reply, or with too few items`;
}

function* outcomes(journal: Journal): Iterable<string> {
  const ends = Map.groupBy(journal.all('outcome'), keyOf);
  for (const sent of journal.all('sent')) {
    if (sent.verb === 'tell' || !handled.has(sent.verb)) continue;
    const count = ends.get(keyOf(sent))?.length ?? 0;
    if (count > 1 || (count === 0 && journal.isRunning(sent.by)))
      yield `${sent.verb} ${keyOf(sent)} to ${sent.to} has ${count} outcomes`;
  }
}

function* statuses(journal: Journal): Iterable<string> {
  for (const { by, path, seen } of watchesOf(journal)) {
    const expected = journal.incarnationsAt(path).some((each) => journal.isRunning(each.by)) ? 'running' : 'terminated';
    const actual = seen.at(-1)?.status ?? 'unknown';
    if (journal.isRunning(by) && actual !== expected) yield `${by} sees ${path} as ${actual}, but it is ${expected}`;
  }
}
