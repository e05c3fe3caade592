/**
 * The differences from kube-apiserver 1.34 that are known and stay. Each topic has a row in
 * docs/reference/differences.md, which a test checks. Whatever is not listed here fails the comparison.
 */

import { ofChoices } from './listed/choices.ts';
import { ofFaults } from './listed/faults.ts';
import { ofGo } from './listed/go.ts';
import { ofVersions } from './listed/versions.ts';

export const listedDifferences = [...ofFaults, ...ofVersions, ...ofGo, ...ofChoices];
