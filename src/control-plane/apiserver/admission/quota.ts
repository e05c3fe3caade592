/**
 * Charges new objects to the quotas of their namespace before they are created. The status of each quota is changed by
 * compare-and-swap, so that two API servers cannot both use the same remaining amount. If the object is not created
 * after all, the quota controller corrects the status. Models apiserver
 * pkg/admission/plugin/resourcequota/controller.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { type AnyObject, nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  type Quantity,
  subtractQuantities,
} from '../../../kubernetes/api/quantity.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceQuota } from '../../../kubernetes/kinds/resourcequota/types.ts';
import { type Amounts, amountsOf, chargeOf, listOf, unnamedBy } from '../../../kubernetes/kinds/resourcequota/usage.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import type { CacheEntry } from '../objects/cache/cache-entry.ts';
import { changeIfPresent, type Decision } from '../objects/changes/change.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionEnvironment } from './environment.ts';

const quotaResource = { group: '', version: 'v1', resource: 'resourcequotas' };

/**
 * Charges a new object, or the increase of a changed one. The quota controller handles decreases. Throws StatusError
 * Forbidden if the remaining amount of a quota is too small, or if its status is not known yet.
 */
export function* chargeQuotas(
  environment: AdmissionEnvironment,
  { stored }: ServedResource,
  object: AnyObject,
  isDryRun: boolean,
  old: AnyObject | null = null,
): Flow<void> {
  const namespace = namespaceOf(object);
  if (namespace === '' || !isAdmissionOn(environment, 'ResourceQuota')) return;
  const served = environment.catalog.mustServe(quotaResource);
  const quotas = environment.cache
    .entriesOf(served.stored, namespace)
    .filter((entry) => concerns(environment, entry, stored.info, object, old));
  // All quotas are checked before the first one is charged, so that a refusal rarely leaves a charge behind.
  for (const entry of quotas) decideCharge(environment, entry, stored.info, object, old);
  for (const { name } of quotas) {
    const target = { served, namespace, name, fence: null, isDryRun };
    yield* changeIfPresent(environment, target, (current) =>
      decideCharge(environment, current, stored.info, object, old),
    );
  }
}

export function hasQuotas({ cache, catalog }: AdmissionEnvironment, namespace: string): boolean {
  return cache.entriesOf(catalog.mustServe(quotaResource).stored, namespace).length > 0;
}

type Named = ServedResource['info'];

function concerns(
  { stamp }: AdmissionEnvironment,
  entry: CacheEntry,
  info: Named,
  object: AnyObject,
  old: AnyObject | null,
): boolean {
  const quota = entry.object as ResourceQuota;
  if (old === null && unnamedIn(quota, info, object) !== '') return true;
  return addedCharge(quota, info, object, old, stamp.wallMs).size > 0;
}

function addedCharge(
  quota: ResourceQuota,
  info: Named,
  object: AnyObject,
  old: AnyObject | null,
  nowMs: WallMs,
): Amounts {
  const charge = chargeOf(quota, info, object, nowMs);
  if (old === null) return charge;
  const before = chargeOf(quota, info, old, nowMs);
  return new Map(
    [...charge].flatMap(([name, amount]) => {
      const former = before.get(name);
      const added = former === undefined ? amount : subtractQuantities(amount, former);
      return added.nanos > 0n ? [[name, added] as const] : [];
    }),
  );
}

function unnamedIn(quota: ResourceQuota, { group, resource }: Named, object: AnyObject): string {
  return group === '' && resource === 'pods' ? unnamedBy(quota, object as Pod) : '';
}

function decideCharge(
  environment: AdmissionEnvironment,
  current: CacheEntry,
  info: Named,
  object: AnyObject,
  old: AnyObject | null,
): Decision {
  const quota = current.object as ResourceQuota;
  const charge = addedCharge(quota, info, object, old, environment.stamp.wallMs);
  const refuse = (cause: string): Error => forbidden(info, nameOf(object), cause);
  const name = nameOf(quota);
  const unnamed = old === null ? unnamedIn(quota, info, object) : '';
  if (unnamed !== '') throw refuse(`failed quota: ${name}: must specify ${unnamed}`);
  if (charge.size === 0) return { type: 'keep' };
  const used = amountsOf(quota.status?.used);
  const hard = amountsOf(quota.status?.hard);
  const unknown = [...charge.keys()].filter((each) => !used.has(each) || !hard.has(each)).sort();
  if (unknown.length > 0) throw refuse(`status unknown for quota: ${name}, resources: ${unknown.join(',')}`);
  const next = new Map(used);
  const exceeded: string[] = [];
  for (const [resource, amount] of charge) {
    const sum = addQuantities(used.get(resource) as Quantity, amount);
    next.set(resource, sum);
    if (amount.nanos > 0n && compareQuantities(sum, hard.get(resource) as Quantity) > 0) exceeded.push(resource);
  }
  if (exceeded.length > 0) {
    const [requested, before, limit] = [charge, used, hard].map((amounts) => textOf(amounts, exceeded));
    throw refuse(`exceeded quota: ${name}, requested: ${requested}, used: ${before}, limited: ${limit}`);
  }
  return {
    type: 'write',
    object: { ...quota, status: { ...quota.status, used: listOf(next) } },
  };
}

function textOf(amounts: Amounts, names: readonly string[]): string {
  return [...names]
    .sort()
    .map((name) => `${name}=${formatQuantity(amounts.get(name) as Quantity)}`)
    .join(',');
}
