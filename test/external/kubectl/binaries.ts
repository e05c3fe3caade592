/** Finds the kubectl binaries of this machine: the one in PATH, and other versions in the folder to which it links. */
import { execFileSync } from 'node:child_process';
import { readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findPackaged } from '../../support/installed.ts';

export interface Binary {
  readonly path: string;
  /** `1.33`. */
  readonly version: string;
}

const minorMin = 28;

/** All versions from 1.28 on, the newest last; none where there is no kubectl. */
export function kubectlBinaries(): Binary[] {
  const path = findPackaged('kubectl', 'kubernetes-client');
  if (path === null) return [];
  const folder = dirname(realpathSync(path));
  const beside = readdirSync(folder).flatMap((name): Binary[] => {
    const match = /^kubectl\.1\.(\d+)$/.exec(name);
    return match !== null && Number(match[1]) >= minorMin
      ? [{ path: join(folder, name), version: `1.${match[1]}` }]
      : [];
  });
  if (beside.length > 0)
    return beside.toSorted((left, right) => left.version.localeCompare(right.version, 'en', { numeric: true }));
  const { clientVersion } = JSON.parse(
    execFileSync(path, ['version', '--client', '-o', 'json'], { encoding: 'utf8' }),
  ) as { clientVersion: { minor: string } };
  return [{ path, version: `1.${Number.parseInt(clientVersion.minor, 10)}` }];
}

/**
 * The newest version of this machine; with `KUBECTL_VERSIONS=all` every one; with `oldest` only the oldest. None
 * where there is no kubectl.
 */
export function chosenBinaries(): Binary[] {
  const all = kubectlBinaries();
  const { KUBECTL_VERSIONS: asked } = process.env;
  if (asked === 'all') return all;
  return asked === 'oldest' ? all.slice(0, 1) : all.slice(-1);
}
