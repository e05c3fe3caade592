import type { ApiRequest } from '../../../kubernetes/protocol/apiserver.ts';

/**
 * Returns whether one of the cluster's own actors has sent the request. These clients know all API servers and fail
 * over between them on their own, whereas external clients rely on the load balancer.
 */
export function isInternal({ credentials }: ApiRequest): boolean {
  return credentials.type === 'component';
}

/** Returns whether the sender is a controller, the scheduler or a part of a node, and not the user's own code. */
export function isSystemComponent({ credentials }: ApiRequest): boolean {
  return credentials.type === 'component' && credentials.user.startsWith('system:');
}

export function isScheduler({ credentials }: ApiRequest): boolean {
  return credentials.type === 'component' && credentials.user === 'system:kube-scheduler';
}
