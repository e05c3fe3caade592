/**
 * The built-in stress workload `owners`. Creates pairs of objects, of which one owns the other. The owned object must
 * exist as long as its owner, and must be deleted with it, also if a new object gets the name of the owner.
 */

import { Random } from '../../../base/random.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { type OwnerReference } from '../../../kubernetes/api/object-meta.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

const lifeMs = 200;
const successorChance = 0.3;
/** The chance of an object with a second owner, which stays. */
const sharedChance = 0.15;

export class Owners extends Workload {
  readonly #kept = this.invariant('an object exists as long as its owner');
  readonly #deletedOwners = this.#deletionsOf('secrets');
  readonly #deletedObjects = this.#deletionsOf('configmaps');
  #lasting: readonly OwnerReference[] = [];

  override async begin(): Promise<void> {
    const { uid = '' } = (await this.cluster.api.create(this.own('Secret', this.prefix))).metadata;
    this.#lasting = [{ apiVersion: 'v1', kind: 'Secret', name: this.prefix, uid }];
  }

  async operate(_client: number, random: Random): Promise<Attempt<string>> {
    const { api } = this.cluster;
    const name = this.nextName();
    const createOwned = (ownedName: string, uid: string, others: readonly OwnerReference[] = []): Promise<unknown> => {
      const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name, uid, blockOwnerDeletion: true }, ...others];
      return api.create(this.own('ConfigMap', ownedName, {}, { ownerReferences }));
    };
    const made = await this.measure(async () => {
      const { uid = '' } = (await api.create(this.own('Secret', name))).metadata;
      await createOwned(name, uid);
      if (random.chance(sharedChance)) await createOwned(`${name}-shared`, uid, this.#lasting);
      return uid;
    });
    if (made.type === 'done') await this.cluster.sleep(random.pick([0, lifeMs, lifeMs]));
    const body = { propagationPolicy: random.pick(['Background', 'Background', 'Foreground']) };
    const deleted = await attempt(() => api.delete(`secret/${name}`, { body }));
    if (!random.chance(successorChance) || deleted.type !== 'done') return made;
    await attempt(() => api.create(this.own('Secret', name)));
    // A controller with an old cache creates objects for an owner that is gone.
    if (made.type === 'done') await attempt(() => createOwned(`${name}-late`, made.value));
    return made;
  }

  /** Compares revisions, so it does not matter how soon the owner was deleted after its object. */
  override async judge(): Promise<void> {
    await this.eventually('an object is deleted with its owner', () => this.#orphanProblem());
    // The feeds do not advance together, so later deletions are left out.
    const deleted = [...this.#deletedObjects];
    for (const [name, revision] of (await this.catchUp()) ? deleted : []) {
      if (revision < (this.#deletedOwners.get(name.replace(/-late$/, '')) ?? Infinity))
        this.#kept.conclude(`${name} was deleted at revision ${revision}, before its owner`);
    }
  }

  /** Returns the revision at which each name of a resource is deleted for the first time. */
  #deletionsOf(resource: string): ReadonlyMap<string, number> {
    const folder = `${registryPrefix}${resource}/default/`;
    const deletions = new Map<string, number>();
    this.follow(`${folder}${this.prefix}-`, ({ key, value, revision }) => {
      const name = key.slice(folder.length);
      const isGoing = value === null || value.includes('"deletionTimestamp"');
      if (isGoing && !deletions.has(name)) deletions.set(name, revision);
    });
    return deletions;
  }

  /** Owners whose deletion failed still exist, and so do their objects. */
  async #orphanProblem(): Promise<string | null> {
    const owned = await this.listOwn('configmaps');
    const present = new Set((await this.listOwn('secrets')).map(({ metadata }) => metadata.uid));
    const left = owned.find(({ metadata }) => !present.has(metadata.ownerReferences?.[0]?.uid));
    return left === undefined ? null : `${left.metadata.name} still exists, but its owner does not`;
  }
}
