/**
 * The rules for creating and changing CustomResourceDefinitions. Models apiextensions-apiserver
 * pkg/registry/customresourcedefinition/strategy.go.
 */
import { type Mutable, setDefault } from '../../api/json/json.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import {
  type CustomResourceDefinition,
  type DefinitionConversion,
  type DefinitionNames,
  storageVersionOf,
} from './types.ts';
import { validateDefinition } from './validate.ts';

export const customResourceDefinitionStrategy: RestStrategy<CustomResourceDefinition> = {
  hasGeneration: true,
  needsVersion: true,
  // The finalizer of Kubernetes for this kind has no path.
  allowsAnyFinalizer: true,
  setDefaults({ spec }) {
    const names = spec.names as Mutable<DefinitionNames>;
    if (names.kind !== '') {
      setDefault(names, 'singular', names.kind.toLowerCase());
      setDefault(names, 'listKind', `${names.kind}List`);
    }
    // With an empty list instead of an absent one, validation can report that a version is required.
    setDefault(spec, 'versions', []);
    setDefault(spec, 'conversion', { strategy: 'None' });
    // An empty webhook is not kept.
    const conversion = spec.conversion as Mutable<DefinitionConversion>;
    if (Object.keys(conversion.webhook ?? {}).length === 0) delete conversion.webhook;
    const service = spec.conversion?.webhook?.clientConfig?.service;
    if (service !== undefined) setDefault(service, 'port', 443);
  },
  prepareForCreate(definition) {
    (definition as Mutable<CustomResourceDefinition>).status = { acceptedNames: { plural: '', kind: '' } };
    noteStorageVersion(definition);
  },
  prepareForUpdate: noteStorageVersion,
  validateInSlices: validateDefinition,
};

/** Adds the storage version to `storedVersions`, because objects will be stored in it from now on. */
function noteStorageVersion(definition: CustomResourceDefinition): void {
  const version = storageVersionOf(definition.spec)?.name;
  const { status } = definition;
  const stored = status?.storedVersions ?? [];
  if (version === undefined || stored.includes(version)) return;
  const own = definition as Mutable<CustomResourceDefinition>;
  own.status = { ...status, storedVersions: [...stored, version] };
}
