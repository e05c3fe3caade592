/**
 * Lists in the verdict of a stress run the containers and exec probes that the option `notSimulated` has replaced with
 * fakes, so that the user sees what was not tested.
 */
import { type NotApplied, notApplied } from './verdict.ts';

type Declared = Readonly<Partial<Record<'containers' | 'exec', readonly string[]>>>;

export function notSimulatedResults({ containers = [], exec = [] }: Declared): readonly NotApplied[] {
  const parts = [
    ...containers.map((name) => `container ${name}`),
    ...exec.map((name) => `the exec probes and hooks of container ${name}`),
  ];
  if (parts.length === 0) return [];
  return [notApplied('pods', 'all their parts run', `not simulated, and taken as successful: ${parts.join(', ')}`)];
}
