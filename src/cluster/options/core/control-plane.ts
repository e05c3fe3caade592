/** The option `controlPlane`: which parts each master has, and how its API server differs from the others. */

import {
  type Check,
  exactFields,
  listBetween,
  listOf,
  oneOf,
  text,
  wholeNumber,
} from '../../../base/argument-checks.ts';
import { hasShortcut, type ShortcutSettings } from '../../../base/shortcuts.ts';

/** More than 7 replicas of the store make each write slower and the cluster no safer. */
export const mastersMax = 7;
/** The limit for masters with and without a store together. */
const controlPlaneMax = 12;

export const masterParts = ['store', 'apiserver', 'controllers', 'scheduler'] as const;
export type MasterPart = (typeof masterParts)[number];

export interface MasterOptions {
  /**
   * The components that the master runs. Default: all four. A master with only a `store` models a member of an external
   * etcd, or an arbiter.
   */
  readonly parts?: readonly MasterPart[];
  /** The replicas of the store that its API server uses. Default: `all`, but `own` with the profile `kubernetes`. */
  readonly replicas?: 'own' | 'all';
  /** The release of Kubernetes that this master emulates. Default: that of the cluster, which follows upgrades. */
  readonly emulatedVersion?: string;
}

/** A group of identically configured masters. */
export interface MasterGroup extends MasterOptions {
  /** Default: 1. */
  readonly count?: number;
}

export const masterFields: Readonly<Record<keyof MasterOptions, Check>> = {
  parts: listBetween(1, masterParts.length, oneOf(...masterParts), `a list with some of ${masterParts.join(', ')}`),
  replicas: oneOf('own', 'all'),
  emulatedVersion: text("a string such as '1.34'"),
};

export const masterGroups: Check = listOf(
  exactFields({}, { count: wholeNumber(1, controlPlaneMax), ...masterFields }),
  "a list of groups of masters, such as [{ count: 3, parts: ['store'] }, { count: 2 }]",
);

/** Returns the options of a master for which the user has chosen none, however it gets into the cluster. */
export function usualMaster(kubernetes: boolean): MasterOptions {
  return kubernetes ? {} : { parts: ['store'] };
}

export function hasPart({ parts = masterParts }: MasterOptions, part: MasterPart): boolean {
  return parts.includes(part);
}

/** Returns the options of each master. `usual` is the number of masters if neither option is given. */
export function mastersOf(
  { controlPlane, masters }: { readonly controlPlane?: readonly MasterGroup[]; readonly masters?: number },
  usual = 1,
): readonly MasterOptions[] {
  const groups = controlPlane ?? [{ count: masters ?? usual }];
  return groups.flatMap(({ count: length = 1, ...master }) => Array.from({ length }, () => master));
}

/** Returns why a cluster cannot have so many masters, or null. */
export function sizeProblem(masters: readonly MasterOptions[]): string | null {
  if (masters.filter((master) => hasPart(master, 'store')).length > mastersMax)
    return `a cluster has at most ${mastersMax} masters with a store`;
  return masters.length > controlPlaneMax ? `a cluster has at most ${controlPlaneMax} masters` : null;
}

/** Returns whether the API server of a master depends on the replica beside it. */
export function dependsOnOwnReplica(settings: ShortcutSettings, master: MasterOptions): boolean {
  const { replicas = hasShortcut(settings, 'otherMasters') ? 'all' : 'own' } = master;
  return replicas === 'own' && hasPart(master, 'store');
}

/**
 * Returns whether a part is of no use while its master is a learner. A learner of etcd refuses all requests but
 * serializable reads, so an API server that has no other replica never gets ready, and the controllers and the
 * scheduler beside it have nothing to use.
 */
export function needsVote(settings: ShortcutSettings, master: MasterOptions, part: MasterPart): boolean {
  if (hasShortcut(settings, 'servingLearner')) return false;
  return part === 'store' || (hasPart(master, 'apiserver') && dependsOnOwnReplica(settings, master));
}
