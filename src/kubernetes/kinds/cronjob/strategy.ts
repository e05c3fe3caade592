/** The rules for creating and changing CronJobs. Models pkg/apis/batch/v1/defaults.go SetDefaults_CronJob. */
import { setDefault } from '../../api/json/json.ts';
import { setJobTemplateDefaults } from '../job/defaults.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import type { CronJob } from './types.ts';
import { validateCronJob } from './validate.ts';

export const cronJobStrategy: RestStrategy<CronJob> = {
  hasGeneration: true,
  setDefaults({ spec }, features) {
    if (spec === undefined) return;
    setDefault(spec, 'concurrencyPolicy', 'Allow');
    setDefault(spec, 'suspend', false);
    setDefault(spec, 'successfulJobsHistoryLimit', 3);
    setDefault(spec, 'failedJobsHistoryLimit', 1);
    if (spec.jobTemplate?.spec !== undefined) setJobTemplateDefaults(spec.jobTemplate.spec, features);
  },
  validate: validateCronJob,
};
