/** The error of every public call that waits for a state. */
import { timedOutText } from '../../base/wait-messages.ts';
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import { redactSecret } from '../../kubernetes/api/redaction.ts';

/** The awaited condition was not met in time. */
export class WaitTimeoutError extends Error {
  /** The last known state of the object, or undefined if it was never seen. The values of a Secret are redacted. */
  readonly last: KubernetesObject | undefined;

  /** `what` completes "waiting for". Without `why`, the message ends with the status of `last`. */
  constructor(what: string, timeoutMs: number, last: KubernetesObject | undefined, why: string = statusText(last)) {
    super(timedOutText(timeoutMs, what, why));
    this.name = 'WaitTimeoutError';
    this.last = redactSecret(last);
  }
}

function statusText(last: KubernetesObject | undefined): string {
  if (last === undefined) return '';
  const { status } = last as { readonly status?: unknown };
  return status === undefined ? 'it has no status' : `its last status was ${JSON.stringify(status)}`;
}
