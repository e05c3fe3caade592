/** Users are told that a gate has no effect unless it is in the list of effective gates. */
import { effectiveGates } from '../../src/kubernetes/kinds/features/effective-gates.ts';
import { matches, readFiles, rule } from './rule.ts';

rule('every gate that a rule asks for is listed in effective-gates.ts', {
  inputs: () => readFiles(/^(src|actors)\/.*\.ts$/).flatMap(({ text }) => matches(text, /isEnabled\('([A-Z]\w+)'\)/g)),
  problems: (gate) => (effectiveGates().has(gate) ? [] : [gate]),
  bad: ['NoSuchGate'],
});
