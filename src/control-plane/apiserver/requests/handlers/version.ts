/**
 * The document at `/version`. As in kube-apiserver, an emulated version changes only the `emulation*` and
 * `minCompatibility*` fields.
 */
import type { Features } from '../../../../kubernetes/kinds/features/features.ts';

export function versionDocument({ minor, binaryMinor }: Features): object {
  return {
    major: '1',
    minor: String(binaryMinor),
    emulationMajor: '1',
    emulationMinor: String(minor),
    minCompatibilityMajor: '1',
    minCompatibilityMinor: String(minor - 1),
    gitVersion: `v1.${binaryMinor}.0`,
    gitCommit: '0000000000000000000000000000000000000000',
    gitTreeState: 'clean',
    buildDate: '2026-04-22T00:00:00Z',
    goVersion: 'go1.26.0',
    compiler: 'gc',
    platform: 'linux/amd64',
  };
}
