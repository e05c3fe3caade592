/**
 * Assigns an address to each Service of the type LoadBalancer, as a cloud's controller does. Keys are Services.
 * Models cloud-provider controllers/service/controller.go.
 */
import type { IndexFunction } from '../../../kubernetes/api/object-index.ts';
import { hasFinalizer, objectKey } from '../../../kubernetes/api/object-meta.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { type CacheChange, type Caches, type Controller, sidesOf } from '../controller.ts';
import { serviceResource } from '../resources.ts';
import { AddressPool } from './address-pool.ts';
import {
  addressesOf,
  type BalancedObserved,
  balancerFinalizer,
  reconcileBalanced,
  wantsBalancer,
} from './reconcile.ts';

export interface BalancedKinds {
  readonly services: Service;
}

const addressIndex = 'address';
const stateIndex = 'state';
const waiting = 'waiting';

/** Indexes Services by all of their addresses. */
const byAddress: IndexFunction<Service> = (service) => [...addressesOf(service), ...(service.spec.clusterIPs ?? [])];
const byState: IndexFunction<Service> = (service) => (isWaiting(service) ? [waiting] : []);

/**
 * `network`: the first two octets of the Service network, such as `10.96`. Its last 4,096 addresses are for load
 * balancers.
 */
export function serviceBalancerController(network: string): Controller<BalancedKinds, BalancedObserved, AddressPool> {
  return {
    name: 'service-lb-controller',
    watches: {
      services: {
        resource: serviceResource,
        output: 'object',
        indexes: { [addressIndex]: byAddress, [stateIndex]: byState },
      },
    },
    remember: () => new AddressPool(network),
    keys: balancedKeys,
    observe(key, { services }) {
      const service = services.get(key);
      if (service === undefined) return null;
      return {
        service,
        hasAddress: (address) => services.by(addressIndex, address).some((other) => objectKey(other) !== key),
        isWaiting: (other) => {
          const found = services.get(other);
          return found !== undefined && isWaiting(found);
        },
      };
    },
    reconcile: reconcileBalanced,
  };
}

/** When an address becomes free, Services that wait for one are reconciled, too. */
function balancedKeys(change: CacheChange<BalancedKinds>, { services }: Caches<BalancedKinds>): readonly string[] {
  const sides = sidesOf(change);
  if (!sides.some((side) => wantsBalancer(side) || hasFinalizer(side, balancerFinalizer))) return [];
  const own = sides.slice(0, 1).map(objectKey);
  const [former = [], present = []] = [change.old, change.object].map((side) =>
    side === null ? [] : addressesOf(side),
  );
  const isGivenUp = former.some((address) => !present.includes(address));
  return isGivenUp ? [...new Set([...own, ...services.by(stateIndex, waiting).map(objectKey)])] : own;
}

function isWaiting(service: Service): boolean {
  return wantsBalancer(service) && addressesOf(service).length === 0;
}
