/**
 * The admission policies in the cache, with their bindings, sorted by name. A policy without a binding has no effect.
 */
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { nameOf } from '../../../../kubernetes/api/object-meta.ts';
import type {
  MutatingAdmissionPolicy,
  PolicyBinding,
  PolicySpec,
  ValidatingAdmissionPolicy,
} from '../../../../kubernetes/kinds/admissionpolicy/types.ts';
import type { WatchCache } from '../../objects/cache/watch-cache.ts';
import type { Catalog } from '../../objects/catalog/catalog.ts';
import type { StoredResource } from '../../objects/storage/stored-resource.ts';
import { CompiledPolicy } from './compiled-policy.ts';

type Policy = ValidatingAdmissionPolicy | MutatingAdmissionPolicy;

export interface BoundPolicy<P extends Policy> {
  readonly policy: P;
  readonly spec: NonNullable<P['spec']>;
  readonly compiled: CompiledPolicy;
  readonly bindings: readonly PolicyBinding[];
}

class PoliciesOfKind<P extends Policy> {
  readonly #cache: WatchCache;
  readonly #policies: StoredResource;
  readonly #bindings: StoredResource;
  #revision = -1;
  #bound: readonly BoundPolicy<P>[] = [];

  constructor(cache: WatchCache, catalog: Catalog, policies: string, bindings: string) {
    const stored = (resource: string): StoredResource =>
      catalog.mustServe({ group: 'admissionregistration.k8s.io', version: 'v1', resource }).stored;
    this.#cache = cache;
    this.#policies = stored(policies);
    this.#bindings = stored(bindings);
  }

  /** Returns the same objects until a policy or binding changes. */
  all(): readonly BoundPolicy<P>[] {
    const policies = this.#policies;
    const bindings = this.#bindings;
    const isSame = [policies, bindings].every((each) => this.#cache.isUnchangedSince(each, this.#revision));
    this.#revision = this.#cache.revision;
    if (isSame) return this.#bound;
    const byPolicy = new Map<string, PolicyBinding[]>();
    for (const binding of this.#objects<PolicyBinding>(bindings)) {
      const name = binding.spec?.policyName ?? '';
      byPolicy.set(name, [...(byPolicy.get(name) ?? []), binding]);
    }
    this.#bound = this.#objects<P>(policies).flatMap((policy) => {
      const own = byPolicy.get(nameOf(policy));
      const spec = (policy.spec ?? {}) as NonNullable<P['spec']>;
      return own === undefined
        ? []
        : [{ policy, spec, compiled: new CompiledPolicy(spec as PolicySpec), bindings: own }];
    });
    return this.#bound;
  }

  #objects<T extends Policy | PolicyBinding>(stored: StoredResource): readonly T[] {
    return this.#cache.entriesOf(stored).map(({ object }) => object as AnyObject as T);
  }
}

export class Policies {
  readonly mutating: PoliciesOfKind<MutatingAdmissionPolicy>;
  readonly validating: PoliciesOfKind<ValidatingAdmissionPolicy>;

  constructor(cache: WatchCache, catalog: Catalog) {
    const mutating = 'mutatingadmissionpolicies';
    const validating = 'validatingadmissionpolicies';
    this.mutating = new PoliciesOfKind(cache, catalog, mutating, 'mutatingadmissionpolicybindings');
    this.validating = new PoliciesOfKind(cache, catalog, validating, 'validatingadmissionpolicybindings');
  }
}
