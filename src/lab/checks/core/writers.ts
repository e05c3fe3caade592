/**
 * Tracks who writes the objects of a simulated cluster, so that the checks of commits and deletions can skip what the
 * built-in components have not written.
 */

export class Writers {
  /** Becomes true when a client goes past the API servers, and writes objects into the store. */
  bypassesApi = false;
  /** Components with stages or plugins of the user, which follow rules of their own. */
  readonly customized = new Set<string>();
}

/** Returns the controller, `kube-scheduler` or `kubelet` that has this user agent, or null for a user. */
export function componentOf(userAgent: string): string | null {
  const [, controller, other] = /^threemaster-controllers\/(.+)|^(kubelet|kube-\w+)\/v/.exec(userAgent) ?? [];
  return controller ?? other ?? null;
}
