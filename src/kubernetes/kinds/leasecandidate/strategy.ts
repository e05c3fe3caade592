/** The rules for creating and changing LeaseCandidates. Models kubernetes pkg/apis/coordination/validation. */
import { type FieldError, invalid, required } from '../../api/field-error.ts';
import { checkConfigKey } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedImmutable, isSemanticVersion } from '../field-checks.ts';
import { builtInElection, checkedElection } from '../lease/election.ts';
import type { RestStrategy } from '../rest-strategy.ts';

/** LeaseCandidate: a process that wants to hold a Lease. */
interface LeaseCandidate extends KubeObject {
  readonly spec?: {
    readonly leaseName?: string;
    readonly binaryVersion?: string;
    readonly emulationVersion?: string;
    readonly strategy?: string;
  };
}

export const leaseCandidateStrategy: RestStrategy<LeaseCandidate> = {
  allowsCreateOnUpdate: true,
  needsVersion: true,
  checkName: checkConfigKey,
  fieldLabels: ['spec.leaseName'],
  selectableFields: ({ spec }) => ({ 'spec.leaseName': spec?.leaseName ?? '' }),
  validate({ spec: { leaseName = '', binaryVersion = '', emulationVersion = '', strategy = '' } = {} }) {
    const errors = leaseName === '' ? [required('spec.leaseName')] : [];
    if (emulationVersion !== '') errors.push(...checkedVersion('spec.emulationVersion', emulationVersion));
    if (binaryVersion === '') errors.push(required('spec.binaryVersion'));
    else errors.push(...checkedVersion('spec.binaryVersion', binaryVersion));
    if (binaryVersion !== '' && isOlder(binaryVersion, emulationVersion)) {
      errors.push(invalid('spec.binaryVersion', binaryVersion, 'must be greater than or equal to `emulationVersion`'));
    }
    if (strategy === '') return [...errors, required('spec.strategy')];
    if (strategy === builtInElection && !isOlder('0.0.0', emulationVersion)) {
      errors.push(required('spec.emulationVersion', `must be specified when \`strategy\` is '${builtInElection}'`));
    }
    return errors.concat(checkedElection(strategy));
  },
  validateUpdate: (next, old) => checkedImmutable('spec.leaseName', next.spec?.leaseName ?? '', old.spec?.leaseName),
};

function checkedVersion(path: string, version: string): FieldError[] {
  return isSemanticVersion(version) ? [] : [invalid(path, version, 'must be a valid semantic version')];
}

/** Compares the three numbers. A malformed version counts as 0.0.0. */
function isOlder(version: string, other: string): boolean {
  const numbers = (text: string): number[] => (isSemanticVersion(text) ? text : '0.0.0').split(/\D/, 3).map(Number);
  const others = numbers(other);
  const differences = numbers(version).map((number, index) => number - (others[index] ?? 0));
  return (differences.find((difference) => difference !== 0) ?? 0) < 0;
}
