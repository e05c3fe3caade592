/** Egress policies and DNS on threads. */
import { test } from 'vitest';
import { checkLookupsUnderPolicies } from '../../support/cases/egress-cases.ts';

test('a pod can look up names only if its egress policy allows DNS', () => checkLookupsUnderPolicies({}));
