/**
 * Builds the Warning event for an Ingress when the built-in ingress controller cannot bind its HTTP or HTTPS port.
 * Users need it because `kubectl get ingress` shows ports 80 and 443 even if a fallback port is in use.
 */
import type { Occurrence } from '../../../kubernetes/kinds/event/event-correlator.ts';
import type { Ingress } from '../../../kubernetes/kinds/ingress/types.ts';

export interface ListenFailure {
  readonly port: number;
  readonly isSecure: boolean;
  /** The error of the system. */
  readonly message: string;
}

/** `substitute` is the port that is tried next, if there is one. Returns null if the Ingress does not need the port. */
export function listenFailureEvent(
  ingress: Ingress,
  address: string,
  { port, isSecure, message }: ListenFailure,
  substitute: number | undefined,
): Occurrence | null {
  if (isSecure && (ingress.spec?.tls ?? []).length === 0) return null;
  const cause = `ingress controller cannot listen at port ${port} (${message})`;
  const remedy = message.includes('EACCES')
    ? 'To allow the port: sysctl -w net.ipv4.ip_unprivileged_port_start=0'
    : 'Free the port and restart the cluster, or use kubectl port-forward';
  const what = substitute === undefined ? `The ${cause}` : `Connect to ${address}:${substitute}, because the ${cause}`;
  return {
    object: { ...ingress, apiVersion: 'networking.k8s.io/v1', kind: 'Ingress' },
    fieldPath: '',
    type: 'Warning',
    reason: 'CannotListen',
    message: `${what}. ${remedy}`,
  };
}
