/** Warnings about the volumes of a pod. Models kubernetes pkg/api/pod/warnings.go. */
import { trimRight } from '../../../base/trim-right.ts';
import { at, child } from '../../api/field-error.ts';
import type { KeyToPath, Volume, VolumeProjection } from '../pod/volume-types.ts';
import { claimWarnings } from './claims.ts';

/** Types of volumes that are deprecated or no longer supported. */
const deprecated: Readonly<Record<string, string>> = {
  photonPersistentDisk: 'deprecated in v1.11, non-functional in v1.16+',
  gitRepo: 'deprecated in v1.11, and disabled by default in v1.33+',
  scaleIO: 'deprecated in v1.16, non-functional in v1.22+',
  flocker: 'deprecated in v1.22, non-functional in v1.25+',
  storageos: 'deprecated in v1.22, non-functional in v1.25+',
  quobyte: 'deprecated in v1.22, non-functional in v1.25+',
  glusterfs: 'deprecated in v1.25, non-functional in v1.26+',
  cephfs: 'deprecated in v1.28, non-functional in v1.31+',
  rbd: 'deprecated in v1.28, non-functional in v1.31+',
};
/** Types whose name in the message differs from the field. */
const shownNames: Readonly<Record<string, string>> = { storageos: 'storageOS' };

interface Entry {
  readonly path: string;
  /** The source of the file, for volumes with several sources. Otherwise empty. */
  readonly source: string;
}

export function volumeWarnings(volumes: readonly Volume[], path: string): readonly string[] {
  const types = volumes.flatMap((volume, index) => {
    const fieldPath = at(path, index);
    const found = sourceWarnings(Object.keys(volume), fieldPath);
    const claim = volume.ephemeral?.volumeClaimTemplate;
    return [...found, ...claimWarnings(claim?.spec, child(fieldPath, 'ephemeral.volumeClaimTemplate.spec'))];
  });
  return [...types, ...volumes.flatMap(overlapWarnings)];
}

function overlapWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): readonly string[] {
  if (configMap !== undefined)
    return overlaps(name, `ConfigMap ${JSON.stringify(configMap.name ?? '')}`, plain(configMap.items));
  if (secret !== undefined)
    return overlaps(name, `Secret ${JSON.stringify(secret.secretName ?? '')}`, plain(secret.items));
  if (downwardAPI !== undefined) return overlaps(name, 'DownwardAPI', plain(downwardAPI.items));
  if (projected === undefined) return [];
  const sources = projected.sources ?? [];
  return [
    ...overlaps(name, 'Projected', sources.flatMap(projectedEntries)),
    ...sources
      .filter((source) => Object.keys(source).length === 0)
      .map(() => `volume ${JSON.stringify(name)} (Projected) has no sources provided`),
  ];
}

function plain(items: readonly Pick<KeyToPath, 'path'>[] | undefined, source = ''): readonly Entry[] {
  return (items ?? []).map(({ path }) => ({ path, source }));
}

function projectedEntries(source: VolumeProjection): readonly Entry[] {
  const { configMap, secret, downwardAPI, serviceAccountToken } = source;
  return [
    ...plain(configMap?.items, `ConfigMap ${JSON.stringify(configMap?.name ?? '')}`),
    ...plain(secret?.items, `Secret ${JSON.stringify(secret?.name ?? '')}`),
    ...plain(downwardAPI?.items, 'DownwardAPI'),
    ...(serviceAccountToken === undefined ? [] : plain([serviceAccountToken], 'ServiceAccountToken')),
  ];
}

/** How many overlaps are reported for each volume. */
const overlapsMax = 100;

/** A node in the tree of paths. `own` has the entries at this path, and `all` also includes those below it. */
interface PathNode {
  readonly inside: Map<string, PathNode>;
  readonly own: Entry[];
  readonly all: Entry[];
}

/**
 * Returns warnings about two files with the same path, and about a file whose path is a folder of another one. It is
 * undefined which of them the volume contains.
 */
function overlaps(volume: string, kind: string, entries: readonly Entry[]): readonly string[] {
  const found: string[] = [];
  const root: PathNode = { inside: new Map(), own: [], all: [] };
  for (const entry of entries) {
    let cursor = root;
    const earlier: Entry[] = [];
    for (const part of trimRight(entry.path, '/').split('/')) {
      const next = cursor.inside.get(part) ?? { inside: new Map(), own: [], all: [] };
      cursor.inside.set(part, next);
      earlier.push(...cursor.own);
      cursor = next;
      cursor.all.push(entry);
    }
    for (const other of [...earlier, ...cursor.all]) {
      if (other === entry) continue;
      found.push(`volume ${JSON.stringify(volume)} (${kind}): overlapping paths: ${shown(entry)} with ${shown(other)}`);
      if (found.length === overlapsMax) return found;
    }
    cursor.own.push(entry);
  }
  return found;
}

function shown({ path, source }: Entry): string {
  return source === '' ? JSON.stringify(path) : `${JSON.stringify(path)} (${source})`;
}

/** Returns a warning for each of `fields` that is a deprecated type of volume. */
export function sourceWarnings(fields: readonly string[], path: string): readonly string[] {
  return fields.flatMap((type) => {
    const text = Object.hasOwn(deprecated, type) ? deprecated[type] : undefined;
    return text === undefined ? [] : [`${child(path, shownNames[type] ?? type)}: ${text}`];
  });
}
