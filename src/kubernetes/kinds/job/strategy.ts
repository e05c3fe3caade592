/** The rules for creating and changing Jobs. Models kubernetes pkg/registry/batch/job/strategy.go. */

import { quoted } from '../../api/json/json.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { inheritLabels } from '../template-owner.ts';
import { generateSelector, setJobDefaults } from './defaults.ts';
import type { Job } from './types.ts';
import { validateJob, validateJobCreate, validateJobUpdate } from './validate.ts';
import { validateJobStatusUpdate } from './validate-status.ts';

export const jobStrategy: RestStrategy<Job> = {
  hasGeneration: true,
  fieldLabels: ['status.successful'],
  unsupportedFieldMessage: (label) => `field label ${quoted(label)} not supported for Job`,
  selectableFields: ({ status }) => ({ 'status.successful': String(status?.succeeded ?? 0) }),
  setDefaults: setJobDefaults,
  prepareForCreate(job) {
    if (job.spec.manualSelector !== true) generateSelector(job);
  },
  prepareForStatusUpdate: inheritLabels,
  validate: validateJob,
  validateCreate: validateJobCreate,
  validateUpdate: validateJobUpdate,
  validateStatusUpdate: validateJobStatusUpdate,
};
