/**
 * The API errors for storage failures. They imitate the etcd errors that kube-apiserver passes on, with code 500 and no
 * reason. After those in `ofUnknownOutcomes`, a write may or may not have taken effect.
 */
import { type Status, StatusError } from './status.ts';

const ofUnknownOutcomes = {
  lostWrite: 'etcdserver: request timed out',
  brokenConnection: 'rpc error: code = Unavailable desc = error reading from server: EOF',
  silentConnection: 'rpc error: code = Unavailable desc = keepalive ping failed to receive ACK within timeout',
};
const messages = {
  ...ofUnknownOutcomes,
  noSpace: 'etcdserver: mvcc: database space exceeded',
  learner: 'etcdserver: rpc not supported for learner',
};

export function storeFailure(cause: keyof typeof messages): StatusError {
  return new StatusError(500, '', messages[cause]);
}

/** Returns whether a write that got this reply may have taken effect, or may still do so. */
export function isOutcomeUnknown({ code, message = '' }: Pick<Status, 'code' | 'message'>): boolean {
  return code === 504 || (code === 500 && Object.values(ofUnknownOutcomes).includes(message));
}
