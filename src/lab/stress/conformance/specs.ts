/**
 * All specs of the stress workload `conformance`: short scripts that each check one guarantee of a Kubernetes
 * component.
 */

import { deviceSpecs } from './device-specs.ts';
import { kubeletSpecs } from './kubelet-specs.ts';
import { objectSpecs } from './object-specs.ts';
import { schedulerSpecs } from './scheduler-specs.ts';
import { serviceSpecs } from './service-specs.ts';
import type { Specs } from './spec.ts';
import { storageSpecs } from './storage-specs.ts';
import { workloadSpecs } from './workload-specs.ts';

export const specs: Specs = {
  ...kubeletSpecs,
  ...schedulerSpecs,
  ...deviceSpecs,
  ...storageSpecs,
  ...workloadSpecs,
  ...serviceSpecs,
  ...objectSpecs,
};
