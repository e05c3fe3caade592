import type { ApiRequest } from '../../../kubernetes/protocol/apiserver.ts';

/**
 * Returns whether a part of the cluster has sent the request. These clients know all API servers and choose one
 * themselves. The balancer does this for the others.
 */
export function isInternal({ credentials }: ApiRequest): boolean {
  return credentials.type === 'component';
}

/** Returns whether the sender is a controller, the scheduler or a part of a node, and not the user's own code. */
export function isSystemComponent({ credentials }: ApiRequest): boolean {
  return credentials.type === 'component' && credentials.user.startsWith('system:');
}
