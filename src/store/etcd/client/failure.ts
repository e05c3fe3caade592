/**
 * Maps gRPC errors from an external etcd to store errors. A *definite* error means that the request had no effect, and
 * an *indefinite* one that its outcome is unknown. Models etcd api/v3rpc/rpctypes/error.go.
 */
import { definiteError, indefiniteError, type StoreError, type StoreErrorCode } from '../../replica/store-error.ts';
import { failures, grpcCodes } from '../failure.ts';
import { connectionProblem } from './suitability.ts';

export interface FailedCall {
  /** The status code of gRPC. */
  readonly code: number;
  readonly message: string;
  /** False if the call has certainly not reached the etcd. */
  readonly isSent: boolean;
}

/** A status of gRPC that the etcd itself never gives. */
const deadlineExceeded = 4;

/** The errors by which the etcd refuses a request without any effect. */
const refusals: ReadonlyMap<string, StoreErrorCode> = new Map([
  [failures.compacted.message, 'compacted'],
  [failures.futureRevision.message, 'futureRevision'],
  [failures.leaseNotFound.message, 'leaseNotFound'],
  [failures.leaseExists.message, 'leaseExists'],
  [failures.keyNotFound.message, 'keyNotFound'],
  [failures.duplicateKey.message, 'duplicateKey'],
  [failures.noSpace.message, 'noSpace'],
  [failures.requestTooLarge.message, 'requestTooLarge'],
  [failures.tooManyOperations.message, 'tooManyOperations'],
  [failures.tooManyRequests.message, 'tooManyRequests'],
  [failures.emptyKey.message, 'emptyKey'],
  [failures.leaseTooLong.message, 'invalidLease'],
  [failures.noLeader.message, 'noLeader'],
]);

export function storeErrorOf({ code, message, isSent }: FailedCall): StoreError {
  if (!isSent) return definiteError('noLeader', `the etcd cannot be reached: ${connectionProblem(message)}`);
  const refusal = refusals.get(message);
  if (refusal !== undefined) return definiteError(refusal, message);
  const isForbidden = code === grpcCodes.permissionDenied || code === grpcCodes.unauthenticated;
  if (isForbidden || code === grpcCodes.invalidArgument)
    return definiteError('refused', `the etcd refuses: ${message}`);
  return indefiniteError('timeout', `the outcome in the etcd is unknown: ${message}`);
}

/** Returns whether another member of the etcd may respond, because this one does not or has no leader. */
export function isMemberSuspect({ code, message, isSent }: FailedCall): boolean {
  return (
    !isSent || code === deadlineExceeded || code === grpcCodes.unavailable || message === failures.noLeader.message
  );
}
