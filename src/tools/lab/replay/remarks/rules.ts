/** The promises of a cluster that the messages of a story are checked against. */
import { earlyEnds, overdueLeases } from './leases.ts';
import { keptObjects } from './owners.ts';
import type { Evidence, Remark } from './remark.ts';
import { secondVotes, unconfirmedWrites } from './replicas.ts';
import { brokenFences, oldAnswers, overwrites } from './requests.ts';
import { missedChanges, wrongEvents } from './watches.ts';

/** Each rule returns its remarks in the order of their messages. It finds nothing in a correct cluster. */
const rules: readonly ((evidence: Evidence) => readonly Remark[])[] = [
  secondVotes,
  unconfirmedWrites,
  oldAnswers,
  overwrites,
  brokenFences,
  missedChanges,
  wrongEvents,
  earlyEnds,
  overdueLeases,
  keptObjects,
];

/** Returns the remarks of each rule. */
export function brokenPromises(evidence: Evidence): readonly (readonly Remark[])[] {
  return rules.map((rule) => rule(evidence));
}
