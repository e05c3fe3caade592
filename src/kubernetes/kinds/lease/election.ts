/** The strategies of coordinated leader election. Models kubernetes ValidateCoordinatedLeaseStrategy. */
import { type FieldError, notSupported } from '../../api/field-error.ts';
import { checkQualifiedName } from '../../api/names.ts';
import { checkedName } from '../field-checks.ts';

export const builtInElection = 'OldestEmulationVersion';

/** Other strategies have a name with a domain. */
export function checkedElection(strategy: string): FieldError[] {
  // Kubernetes repeats the name of the field.
  const path = 'spec.strategy.strategy';
  if (strategy.includes('/')) return checkedName(path, strategy, checkQualifiedName);
  return strategy === builtInElection ? [] : [notSupported(path, strategy, [builtInElection])];
}
