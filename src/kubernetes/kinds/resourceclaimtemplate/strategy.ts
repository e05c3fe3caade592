/**
 * The rules for creating and changing ResourceClaimTemplates. Models kubernetes
 * pkg/registry/resource/resourceclaimtemplate.
 */

import { checkedImmutable } from '../field-checks.ts';
import { validateTemplateMetadata } from '../object-meta-rules.ts';
import { setDemandDefaults } from '../resourceclaim/defaults.ts';
import type { ResourceClaimTemplate } from '../resourceclaim/types.ts';
import { validateClaimSpec } from '../resourceclaim/validate.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export const resourceClaimTemplateStrategy: RestStrategy<ResourceClaimTemplate> = {
  setDefaults: ({ spec }) => setDemandDefaults(spec?.spec),
  validate: ({ spec }) => [
    ...validateTemplateMetadata(spec?.metadata, 'spec.metadata'),
    ...validateClaimSpec(spec?.spec ?? {}, 'spec.spec'),
  ],
  validateUpdate: (next, old) => checkedImmutable('spec', next.spec, old.spec),
};
