/**
 * Maps the store's keys to keys in an external etcd, which other programs may share. All mapped keys begin with the
 * cluster's prefix, `/registry` by default. There are three *regions*:
 *
 *   store                               etcd
 *   /registry/pods/default/web          /registry/pods/default/web
 *   /threemaster/elections/scheduler    /registry.threemaster/elections/scheduler
 *   lock/build/1f                       /registry.keys/lock/build/1f
 *
 * So objects have the keys that kube-apiserver gives them, and kube-apiserver never reads the other keys. One range
 * covers all keys of the cluster, because `.` directly precedes `/` in ASCII.
 */
import { isSingleKey, type KeyRange, prefixRange } from '../../mvcc/key-range.ts';

/** The prefix of kube-apiserver. */
export const defaultEtcdPrefix = '/registry';

/** A range as etcd takes it: without an end, it is a single key. */
export interface EtcdRange {
  readonly key: string;
  readonly rangeEnd: string | null;
}

/** Keys that begin with `inStore` begin with `inEtcd` in the etcd. */
interface Region {
  readonly inStore: string;
  readonly inEtcd: string;
}

export class KeySpace {
  /** The last region has all keys that belong to no other region. */
  readonly #regions: readonly Region[];
  /** The range of all keys of the cluster. */
  readonly everything: EtcdRange;

  constructor(prefix: string) {
    this.#regions = [
      { inStore: '/registry/', inEtcd: `${prefix}/` },
      { inStore: '/threemaster/', inEtcd: `${prefix}.threemaster/` },
      { inStore: '', inEtcd: `${prefix}.keys/` },
    ];
    this.everything = { key: `${prefix}.`, rangeEnd: prefixRange(`${prefix}/`).end };
  }

  /** Returns the key in the etcd. */
  outside(key: string): string {
    const { inStore, inEtcd } = this.#regionOf(key);
    return inEtcd + key.slice(inStore.length);
  }

  /** Returns the key in the store, or null if the key is not one of the cluster. */
  inside(key: string): string | null {
    const region = this.#regions.find(({ inEtcd }) => key.startsWith(inEtcd));
    return region === undefined ? null : region.inStore + key.slice(region.inEtcd.length);
  }

  /**
   * Returns the range in the etcd. Returns null for a range with keys of several regions, because these keys are not
   * neighbours in the etcd. Only the range of all keys is allowed.
   */
  range(range: KeyRange): EtcdRange | null {
    const { start, end } = range;
    if (isSingleKey(range)) return { key: this.outside(start), rangeEnd: null };
    if (end === null && start <= '\0') return this.everything;
    const region = this.#regionOf(start);
    const last = prefixRange(region.inStore).end;
    const isWithin = region.inStore === '' ? !this.#meetsOthers(range) : end !== null && last !== null && end <= last;
    if (!isWithin) return null;
    const isWhole = end === last;
    const rangeEnd = isWhole ? prefixRange(region.inEtcd).end : region.inEtcd + end?.slice(region.inStore.length);
    return { key: this.outside(start), rangeEnd };
  }

  #regionOf(key: string): Region {
    const region = this.#regions.find(({ inStore }) => key.startsWith(inStore));
    return region as Region;
  }

  /** Returns whether a range that begins in the last region contains keys of other regions. */
  #meetsOthers({ start, end }: KeyRange): boolean {
    return this.#regions.some(({ inStore }) => inStore !== '' && start < inStore && (end === null || end > inStore));
  }
}
