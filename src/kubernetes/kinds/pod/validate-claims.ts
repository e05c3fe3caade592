/**
 * Validates the ResourceClaims of pods, and their use by containers.
 * Models kubernetes pkg/apis/core/validation validatePodResourceClaims and validateResourceClaimNames.
 */

import { at, child, duplicate, type FieldError, invalid, notFoundValue, required } from '../../api/field-error.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import { checkedName } from '../field-checks.ts';
import { allContainers } from './all-containers.ts';
import type { Container, PodResourceClaim, PodSpec } from './types.ts';

const none: FieldError[] = [];

export function validatePodClaims(spec: PodSpec, path: string): FieldError[] {
  const { resourceClaims: claims } = spec;
  const users = [...allContainers(spec, path), { container: spec, path }].filter(
    ({ container }) => container.resources?.claims !== undefined,
  );
  if (claims === undefined && users.length === 0) return none;
  const names = new Set<string>();
  const errors: FieldError[] = [];
  for (const [index, claim] of (claims ?? []).entries()) {
    const fieldPath = at(child(path, 'resourceClaims'), index);
    errors.push(...validateName(claim, child(fieldPath, 'name'), names), ...validateSource(claim, fieldPath));
  }
  for (const user of users) {
    errors.push(...validateUses(user.container.resources?.claims ?? [], child(user.path, 'resources.claims'), names));
  }
  return errors;
}

function validateName({ name = '' }: PodResourceClaim, path: string, names: Set<string>): FieldError[] {
  if (name === '') return [required(path)];
  if (names.has(name)) return [duplicate(path, name)];
  names.add(name);
  return checkedName(path, name, checkLabel);
}

function validateSource(claim: PodResourceClaim, path: string): FieldError[] {
  const { resourceClaimName, resourceClaimTemplateName } = claim;
  const errors: FieldError[] = [];
  if (resourceClaimName !== undefined && resourceClaimTemplateName !== undefined) {
    const detail = 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified';
    errors.push(invalid(path, claim, detail));
  }
  if (resourceClaimName === undefined && resourceClaimTemplateName === undefined) {
    errors.push(invalid(path, claim, 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`'));
  }
  for (const field of ['resourceClaimName', 'resourceClaimTemplateName'] as const) {
    const name = claim[field];
    if (name !== undefined) errors.push(...checkedName(child(path, field), name, checkSubdomain));
  }
  return errors;
}

type Uses = NonNullable<NonNullable<Container['resources']>['claims']>;

/**
 * Validates the claims that a container uses. It can use a whole claim or single requests of it, but each only once.
 */
function validateUses(uses: Uses, path: string, names: ReadonlySet<string>): FieldError[] {
  const errors: FieldError[] = [];
  const used = new Set<string>();
  /** The claims of which the container uses single requests. */
  const usedInPart = new Set<string>();
  for (const [index, { name = '', request = '' }] of uses.entries()) {
    const fieldPath = at(path, index);
    if (name === '') {
      errors.push(required(fieldPath));
      continue;
    }
    const key = request === '' ? name : `${name}/${request}`;
    if (request !== '' && !used.has(name))
      errors.push(...checkedName(child(fieldPath, 'request'), request, checkLabel));
    if (used.has(name) || (request === '' && usedInPart.has(name))) errors.push(duplicate(fieldPath, name));
    else if (used.has(key)) errors.push(duplicate(fieldPath, key));
    used.add(key);
    if (key.includes('/')) usedInPart.add(key.slice(0, key.indexOf('/')));
    if (names.has(name)) continue;
    const known = names.size === 0 ? ' which is empty' : `: ${[...names].sort().join(', ')}`;
    errors.push(notFoundValue(fieldPath, name, `must be one of the names in pod.spec.resourceClaims${known}`));
  }
  return errors;
}
