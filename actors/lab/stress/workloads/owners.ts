/**
 * Creates pairs of objects, of which one owns the other. The owned object must exist as long as its owner, and must be
 * deleted with it, also if a new object gets the name of the owner.
 */
import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { Claim } from '../../../../src/tools/lab/stress/claim.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf, unknownFinding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const lifeMs = 200;
const successorChance = 0.3;
const deletedClaim = 'an object is deleted with its owner';

export class Owners implements Workload {
  readonly #context: WorkloadContext;
  readonly #kept: Claim;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#kept = context.claim('an object exists as long as its owner');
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
    if (made.type === 'done') await this.#look(name);
    const deleted = await attempt(() => cluster.api.delete(`secret/${name}`));
    const hasSuccessor = this.#context.randomOf(client).chance(successorChance);
    if (deleted.type !== 'done' || !hasSuccessor) return made.type;
    await attempt(() => cluster.api.create(secret));
    // A controller with an old cache creates objects for an owner that is gone.
    if (made.type === 'done') await attempt(() => createOwned(`${name}-late`, made.value));
    return made.type;
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#kept.finding(), await this.#judgeDeletions()];
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('secrets');
  }

  async #look(name: string): Promise<void> {
    const { cluster, prefix } = this.#context;
    await cluster.sleep(lifeMs);
    const found = await attempt(() => cluster.api.list('configmaps', { selector: `stress=${prefix}` }));
    if (found.type !== 'done' || found.value.some(({ metadata }) => metadata.name === name)) return;
    this.#kept.note(`${name} is gone, but its owner exists`);
  }

  /** Owners whose deletion failed still exist, and so do their objects. */
  async #judgeDeletions(): Promise<Finding> {
    const { cluster, prefix, name: about } = this.#context;
    const selector = `stress=${prefix}`;
    let isRead = true;
    const fault = await this.#context.settle(async () => {
      const owned = await this.#context.read(() => cluster.api.list('configmaps', { selector }));
      const owners = await this.#context.read(() => cluster.api.list('secrets', { selector }));
      isRead = owned !== null && owners !== null;
      const present = new Set(owners?.value.map(({ metadata }) => metadata.uid));
      const left = owned?.value.find(({ metadata }) => !present.has(metadata.ownerReferences?.[0]?.uid));
      return left === undefined ? null : `${left.metadata.name} still exists, but its owner does not`;
    });
    if (!isRead) return unknownFinding(about, deletedClaim, 'the objects cannot be listed');
    return findingOf(about, deletedClaim, fault === null ? [] : [fault]);
  }
}
