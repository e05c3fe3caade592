/** The rules for creating and changing PodTemplates. Models kubernetes pkg/registry/core/podtemplate/strategy.go. */

import type { KubeObject } from '../../api/object-meta.ts';
import { setPodTemplateDefaults } from '../pod/defaults.ts';
import type { PodTemplateSpec } from '../pod/types.ts';
import { validatePodTemplate } from '../pod/validate.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export interface PodTemplate extends KubeObject {
  readonly template: PodTemplateSpec;
}

export const podTemplateStrategy: RestStrategy<PodTemplate> = {
  hasGeneration: true,
  setDefaults: ({ template }, features) => setPodTemplateDefaults(template, features),
  validate: ({ template }) => validatePodTemplate(template, 'template'),
};
