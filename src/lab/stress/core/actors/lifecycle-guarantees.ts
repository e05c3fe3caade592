/**
 * Checks the actor runtime's guarantees about spawning, stopping and supervision, for the stress workload `actors`.
 * Each check reads the journal of one test case, in which all actors have noted what they did and saw. In an entry,
 * `by` is the incarnation that wrote it and `at` its position.
 */
import { isWithin, parentOf } from '../../../../runtime/actor/address.ts';
import type { Call, Entry, Facts, Guarantee, Journal } from './journal.ts';
import { type Expected, SupervisorModel, slackMs } from './supervisor-model.ts';

export const lifecycleGuarantees: readonly Guarantee[] = [
  { claim: 'after stop() has resolved, the actor is gone', violations: stopIsFinal },
  { claim: 'an actor that has begun to end takes no more messages', violations: closedMailbox },
  { claim: 'the name of an actor that has stopped is free', unless: ['kills', 'losses'], violations: freeNames },
  { claim: 'an actor can be reached once it is spawned', unless: ['kills'], violations: reachable },
  { claim: 'the stop hook runs once, after the signal is aborted', unless: ['kills'], violations: hooks },
  { claim: 'a timer never fires early', violations: timers },
  { claim: 'children end with their parent', needsSimulation: true, isEventual: true, violations: orphans },
  {
    claim: 'supervision follows its backoff and its limits',
    unless: ['kills'],
    needsSimulation: true,
    isEventual: true,
    violations: supervision,
  },
];

/** A killed thread takes the routes of its actors' children along, a moment before these end. */
function* stopIsFinal(journal: Journal, { kills }: Facts): Iterable<string> {
  const spawns = journal.calls('spawn').filter(({ result }) => result !== 'taken');
  const activity = [...journal.all('started'), ...(kills ? [] : [...journal.all('received'), ...journal.all('timer')])];
  for (const stop of journal.calls('stop')) {
    const spawn = spawns.findLast(({ path, at }) => isWithin(stop.path, path) && at < stop.returnedAt);
    if (stop.result !== 'done' || spawn?.path !== stop.path || spawn.returnedAt > stop.at) continue;
    const late = activity.find(
      ({ by, at }) => at > stop.returnedAt && journal.first(by, 'started')?.spawn === spawn.id,
    );
    if (late !== undefined) yield `${late.by} has ${late.type === 'started' ? 'started' : 'run'} after ${stop.id}`;
  }
}

function* closedMailbox(journal: Journal): Iterable<string> {
  for (const { by, at, verb } of journal.all('received')) {
    const closedAt = Math.min(journal.positionOf(by, 'quit'), journal.positionOf(by, 'aborted'));
    if (at > closedAt && verb !== 'reply' && verb !== 'item') yield `${by} handled a ${verb} after it began to end`;
  }
}

function* freeNames(journal: Journal): Iterable<string> {
  const spawns = journal.calls('spawn');
  const stops = journal.calls('stop').filter(({ result }) => result === 'done');
  const hasStopped = (owner: Call, before: number): boolean =>
    stops.some(({ path, at, returnedAt }) => path === owner.path && at > owner.returnedAt && returnedAt < before) ||
    journal.all('quit').some(({ by, at }) => at < before && journal.first(by, 'started')?.spawn === owner.id);
  for (const refused of spawns.filter(({ result }) => result === 'taken')) {
    // The children of an earlier incarnation have ended with it.
    const owners = spawns.filter(
      ({ path, by, at, result }) =>
        path === refused.path && by === refused.by && at < refused.returnedAt && result !== 'taken',
    );
    if (owners.every((owner) => hasStopped(owner, refused.at))) yield `${refused.id} was refused for ${refused.path}`;
  }
}

/** Returns the position from which something may have ended an actor or one of its ancestors. */
function endangeredFrom(journal: Journal, spawn: Call): number {
  const stops = journal
    .calls('stop')
    .filter(({ path, returnedAt }) => isWithin(spawn.path, path) && returnedAt > spawn.at);
  const own = journal.all('quit').filter(({ by }) => journal.first(by, 'started')?.spawn === spawn.id);
  const parent = journal.first(spawn.by, 'started');
  const above = journal.calls('spawn').find(({ id }) => id === parent?.spawn);
  const inherited = above === undefined ? Infinity : endangeredFrom(journal, above);
  const ancestors = journal.all('aborted').filter(({ by, at }) => {
    const path = journal.pathOf(by);
    return path !== spawn.path && isWithin(spawn.path, path) && at > (above?.at ?? 0);
  });
  return Math.min(inherited, ...[...stops, ...own, ...ancestors].map(({ at }) => at));
}

/** From the call of `spawn` on, a child has a route, also while its thread is starting. */
function* reachable(journal: Journal): Iterable<string> {
  const missed = journal.all('outcome').filter(({ code }) => code === 'noSuchActor');
  const spawns = journal.calls('spawn').filter(({ result }) => result === 'done');
  const knownFrom = ({ by, at, returnedAt }: Call): number => {
    const ofParent = spawns.find(({ id }) => id === journal.first(by, 'started')?.spawn);
    // The spawn of a parent returns after its factory has been called, and so after the spawns in that call.
    const isInFactory = ofParent !== undefined && at < ofParent.returnedAt && at < journal.positionOf(by, 'ready');
    return isInFactory ? Math.min(returnedAt, ofParent.returnedAt) : returnedAt;
  };
  for (const { by, sequence, at } of missed) {
    const sent = journal.all('sent').find((each) => each.by === by && each.sequence === sequence);
    const spawn = spawns.findLast((each) => each.path === sent?.to && knownFrom(each) < sent.at);
    if (spawn === undefined || endangeredFrom(journal, spawn) < at) continue;
    const hasCrashed = journal.incarnationsAt(spawn.path).some((each) => journal.positionOf(each.by, 'aborted') < at);
    if (!hasCrashed) yield `request ${sequence} of ${by} failed with noSuchActor, but ${spawn.path} runs`;
  }
}

function* hooks(journal: Journal, { delays }: Facts): Iterable<string> {
  const calls = Map.groupBy(journal.all('hook'), ({ by }) => by);
  for (const { by, at } of journal.all('ready')) {
    const [first, ...others] = calls.get(by) ?? [];
    const abortedAt = journal.positionOf(by, 'aborted');
    if (others.length > 0) yield `the hook of ${by} ran ${others.length + 1} times`;
    if (first !== undefined && first.at < abortedAt) yield `the hook of ${by} ran before its signal was aborted`;
    // The program ends a paused actor without waiting for it.
    if (first === undefined && at < abortedAt && abortedAt < Infinity && !delays) yield `the hook of ${by} did not run`;
  }
}

function* timers(journal: Journal): Iterable<string> {
  for (const { by, earlyMs } of journal.all('timer'))
    if (earlyMs > 0.001) yield `a timer of ${by} fired ${earlyMs} ms early`;
}

function* orphans(journal: Journal): Iterable<string> {
  const parents = new Map(journal.calls('spawn').map(({ id, by }) => [id, by]));
  for (const { by, spawn } of journal.all('started')) {
    const parent = parents.get(spawn) ?? '';
    if (journal.isRunning(by) && !journal.isRunning(parent)) yield `${by} has outlived its parent ${parent}`;
  }
}

function* supervision(journal: Journal, facts: Facts): Iterable<string> {
  const bySpawn = Map.groupBy(journal.all('started'), ({ spawn }) => spawn);
  for (const spawn of journal.calls('spawn')) {
    const incarnations = bySpawn.get(spawn.id) ?? [];
    const model = new SupervisorModel(journal.settingsOf(spawn.path).supervision, parentOf(spawn.path) === undefined);
    for (const [index, { by, atMs }] of incarnations.entries()) {
      model.started(atMs);
      const crash = journal.first(by, 'failed');
      const next = incarnations[index + 1];
      if (crash === undefined) {
        if (next !== undefined) yield `${next.by} has started, although ${by} has not crashed`;
        continue;
      }
      const expected = model.crashed(crash.atMs);
      if (next !== undefined) yield* restart(crash, next, expected, facts);
      else if (endangeredFrom(journal, spawn) < Infinity) continue;
      else if (expected.type === 'restart') yield `${by} was not restarted after its crash`;
      else if (expected.type === 'escalate') yield `the crash of ${by} has not reached its parent`;
    }
  }
}

function* restart(crash: Entry, next: Entry, expected: Expected, { delays }: Facts): Iterable<string> {
  const afterMs = next.atMs - crash.atMs;
  if (expected.type !== 'restart') yield `${crash.by} was restarted, but its supervision says to ${expected.type}`;
  else if (!delays && (afterMs < expected.minMs - 0.001 || afterMs > expected.maxMs + slackMs))
    yield `${crash.by} was restarted after ${afterMs} ms, not ${expected.minMs} to ${expected.maxMs}`;
}
