/**
 * Counts the objects and fields that `lab operator` leaves out when it compares a run with the runs without faults, so
 * that the report can say what was not checked.
 */

import { learnNameMask } from '../../../lab/controllers/core/random-names.ts';
import { countText } from '../../../lab/reports/core/format.ts';
import { type Changes, isRelevant, objectsAfter } from './object-history.ts';
import { randomFields } from './random-values.ts';
import { isFormerRevision, RunState } from './run-state.ts';

/** Why a run was judged less strictly than others, by the names that results have in a search file. */
export const exemptions = {
  ignored: 'a difference matched --ignore',
  noise: 'a difference also occurred without faults, so it decides nothing',
  pastCondition: 'a condition differed that only records a past phase',
  unseenState: 'a replacement, claim or revision differed because of a state that the fault hid from the operator',
  staleState: 'a restart or a revision number followed from the stale cache',
  unsteadyCount: 'the number of some objects was not compared, because it differs between fault-free runs',
  noStaleList: 'the operator was restarted, but sent no list request that allows a stale reply',
} as const;

export type Exemption = keyof typeof exemptions;

/** Returns a line for each reason, with the numbers at the end of the first of two runs without faults. */
export function omissionsOf(first: Changes, second: Changes): readonly string[] {
  const maskName = learnNameMask(new RunState(first).names, new RunState(second).names);
  const one = new RunState(first, maskName);
  const ofCluster = objectsAfter(first).filter(
    // Nodes report their status all the time.
    (change) => change.step >= 0 && change.resource !== 'nodes' && (!isRelevant(change) || isFormerRevision(change)),
  );
  const kinds = [...new Set(ofCluster.map(({ object }) => object.kind))].toSorted().join(', ');
  const skipped = one.names.reduce((sum, name) => sum + one.get(name).skippedCount, 0);
  const random = randomFields(one, new RunState(second, maskName)).length;
  return [
    ...counted(ofCluster.length, 'object', `that only the cluster writes: ${kinds}`),
    ...counted(skipped, 'field', 'with a timestamp, a version, a condition message or a value that the cluster chose'),
    ...counted(random, 'random value', '(only checked for presence, matching copies and replacement)'),
  ];
}

/** Returns a line such as `2 objects that ...`, or none for zero. */
export function counted(count: number, thing: string, reason: string): readonly string[] {
  return count === 0 ? [] : [`${countText(count, thing)} ${reason}`];
}
