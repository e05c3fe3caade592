/** The option `notSimulated`: the parts of pods that do not run, and count as successful. */
import { exactFields, listOf, text } from '../../../base/argument-checks.ts';

const containerNames = listOf(text('the name of a container'));

export const notSimulatedRow = {
  check: exactFields({}, { containers: containerNames, exec: containerNames }),
  default: {},
  help: 'the containers that do not run, such as sidecars, and those whose `exec` probes and hooks do not run',
  page: 'simulated-pods.md',
} as const;
