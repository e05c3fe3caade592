/**
 * The catalog's entry for one CustomResourceDefinition: the resource under which its objects are stored, and a served
 * resource for each served version. The catalog updates the entry whenever the definition changes.
 */

import { must } from '../../../../base/assert.ts';
import { compareVersions, type GroupVersion } from '../../../../kubernetes/api/group-version.ts';
import { customStrategy } from '../../../../kubernetes/kinds/customresource/strategy.ts';
import { CustomVersion } from '../../../../kubernetes/kinds/customresource/version.ts';
import {
  type CustomResourceDefinition,
  hasCondition,
  storageVersionOf,
  withoutSchemas,
} from '../../../../kubernetes/kinds/customresourcedefinition/types.ts';
import { KindStrategy } from '../../../../kubernetes/kinds/strategy.ts';
import type { ServedResource } from '../storage/stored-resource.ts';
import type { DefinitionSource, Versions } from './custom-versions.ts';
import { ServedCustom, StoredCustom } from './custom-versions.ts';

/** One definition in the catalog. */
export class CustomResources {
  readonly uid: string;
  readonly stored: StoredCustom;
  /** The definition without its schemas, which are large. */
  definition: CustomResourceDefinition;
  served: readonly ServedResource[] = [];
  #state = '';

  constructor(definition: CustomResourceDefinition, source: DefinitionSource) {
    this.uid = definition.metadata.uid ?? '';
    this.definition = withoutSchemas(definition);
    const versions = versionsOf(definition, source);
    this.stored = new StoredCustom(storageOf(definition, versions), versions, source);
  }

  /**
   * Applies a new state of the definition. `isBuiltIn` returns whether Kubernetes itself has a version. Returns whether
   * the served resources have changed.
   */
  update(
    definition: CustomResourceDefinition,
    source: DefinitionSource,
    isBuiltIn: (groupVersion: GroupVersion) => boolean,
  ): boolean {
    this.definition = withoutSchemas(definition);
    const state = stateOf(this.definition);
    if (state === this.#state) return false;
    this.#state = state;
    const { spec } = definition;
    const versions = versionsOf(definition, source);
    this.stored.update(storageOf(definition, versions), versions, spec.conversion);
    const before = this.served.length;
    const { group } = spec;
    this.served = hasCondition(definition, 'Established')
      ? spec.versions
          .filter(({ name, served }) => served && !isBuiltIn({ group, version: name }))
          .sort((left, right) => compareVersions(left.name, right.name))
          .map(({ name }) => this.#serve(must(versions.get(name), `version ${name}`)))
      : [];
    return before + this.served.length > 0;
  }

  /**
   * The storage version in the form of a served resource, for work on all objects. It exists even if the version is not
   * served.
   */
  get all(): ServedResource {
    const { stored } = this;
    const { info, strategy, storage } = stored;
    return { info, strategy, stored, isConverted: false, custom: new ServedCustom(storage, stored) };
  }

  #serve(own: CustomVersion): ServedResource {
    const { stored } = this;
    const custom = new ServedCustom(own, stored);
    const strategy = new KindStrategy(own.info, customStrategy(own));
    return { info: own.info, strategy, stored, isConverted: own.info.version !== stored.info.version, custom };
  }
}

function versionsOf(definition: CustomResourceDefinition, { decode }: DefinitionSource): Versions {
  return new Map(
    definition.spec.versions.map((version) => [version.name, new CustomVersion(definition, version, decode)]),
  );
}

function storageOf({ spec }: CustomResourceDefinition, versions: Versions): CustomVersion {
  const { name } = must(storageVersionOf(spec), 'a definition has a storage version');
  return must(versions.get(name), `version ${name}`);
}

/** Returns a string that changes when any part of the definition changes that matters for serving. */
function stateOf(definition: CustomResourceDefinition): string {
  const { metadata, status } = definition;
  const conditions = [hasCondition(definition, 'Established'), hasCondition(definition, 'Terminating')];
  return JSON.stringify([metadata.uid, metadata.generation, status?.acceptedNames, conditions]);
}
