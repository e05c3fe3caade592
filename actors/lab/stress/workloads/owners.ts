/**
 * Creates pairs of objects, of which one owns the other. The owned object must exist as long as its owner, and must be
 * deleted with it, also if a new object gets the name of the owner.
 */

import { registryPrefix } from '../../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf, unknownFinding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const lifeMs = 200;
const successorChance = 0.3;
const keptClaim = 'an object exists as long as its owner';
const deletedClaim = 'an object is deleted with its owner';

export class Owners implements Workload {
  readonly #context: WorkloadContext;
  readonly #deletedOwners = new Map<string, number>();
  readonly #deletedObjects = new Map<string, number>();
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#follow('secrets', this.#deletedOwners);
    this.#follow('configmaps', this.#deletedObjects);
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    const labels = { stress: prefix };
    const secret: NewObject = { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels } };
    const createOwned = (ownedName: string, uid: string): Promise<unknown> => {
      const metadata = { name: ownedName, labels, ownerReferences: [{ apiVersion: 'v1', kind: 'Secret', name, uid }] };
      return cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
    };
    const made = await this.#context.measure(async () => {
      const { uid = '' } = (await cluster.api.create(secret)).metadata;
      await createOwned(name, uid);
      return uid;
    });
    if (made.type === 'done') await cluster.sleep(lifeMs);
    const deleted = await attempt(() => cluster.api.delete(`secret/${name}`));
    const hasSuccessor = this.#context.randomOf(client).chance(successorChance);
    if (deleted.type !== 'done' || !hasSuccessor) return made.type;
    await attempt(() => cluster.api.create(secret));
    // A controller with an old cache creates objects for an owner that is gone.
    if (made.type === 'done') await attempt(() => createOwned(`${name}-late`, made.value));
    return made.type;
  }

  async judge(): Promise<readonly Finding[]> {
    const deletions = await this.#context.eventually(deletedClaim, () => this.#orphanFault());
    return [await this.#judgeOrder(), deletions];
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('secrets');
  }

  /** Notes the revision at which each name of a resource is deleted for the first time. */
  #follow(resource: string, deletions: Map<string, number>): void {
    const folder = `${registryPrefix}${resource}/default/`;
    this.#context.follow(`${folder}${this.#context.prefix}-`, ({ type, key, revision }) => {
      const name = key.slice(folder.length);
      if (type === 'delete' && !deletions.has(name)) deletions.set(name, revision);
    });
  }

  /** Compares revisions, so it does not matter how soon the owner was deleted after its object. */
  async #judgeOrder(): Promise<Finding> {
    const { name: about } = this.#context;
    // The feeds do not advance together, so later deletions are left out.
    const deleted = [...this.#deletedObjects];
    const doubt = await this.#context.feedsDoubt();
    if (doubt !== null) return unknownFinding(about, keptClaim, doubt);
    const early = deleted.filter(
      ([name, revision]) => revision < (this.#deletedOwners.get(name.replace(/-late$/, '')) ?? Infinity),
    );
    const details = early.map(([name, revision]) => `${name} was deleted at revision ${revision}, before its owner`);
    return findingOf(about, keptClaim, details);
  }

  /** Owners whose deletion failed still exist, and so do their objects. */
  async #orphanFault(): Promise<string | null> {
    const owned = await this.#context.listOwn('configmaps');
    const present = new Set((await this.#context.listOwn('secrets')).map(({ metadata }) => metadata.uid));
    const left = owned.find(({ metadata }) => !present.has(metadata.ownerReferences?.[0]?.uid));
    return left === undefined ? null : `${left.metadata.name} still exists, but its owner does not`;
  }
}
