/** The quality of service class of a pod. Models kubernetes pkg/apis/core/v1/helper/qos/qos.go. */
import { parseQuantity } from '../../api/quantity.ts';
import { hasOwnResources } from './requests.ts';
import type { Pod, PodQosClass } from './types.ts';

const counted = ['cpu', 'memory'] as const;

/**
 * Returns `Guaranteed` if every container has limits for cpu and memory and equal requests. Returns `BestEffort` if no
 * container has any. If the pod has pod-level resources, only these are used.
 */
export function qosClassOf(pod: Pod): PodQosClass {
  const { spec } = pod;
  const containers = [...(spec.initContainers ?? []), ...spec.containers];
  const counts = hasOwnResources(spec) ? [spec] : containers;
  let isGuaranteed = true;
  let isBestEffort = true;
  for (const { resources } of counts) {
    for (const name of counted) {
      const request = amount(resources?.requests?.[name] ?? resources?.limits?.[name]);
      const limit = amount(resources?.limits?.[name]);
      if (request > 0n || limit > 0n) isBestEffort = false;
      if (limit === 0n || request !== limit) isGuaranteed = false;
    }
  }
  if (isBestEffort) return 'BestEffort';
  return isGuaranteed ? 'Guaranteed' : 'Burstable';
}

function amount(text: string | undefined): bigint {
  return text === undefined ? 0n : (parseQuantity(text)?.nanos ?? 0n);
}
