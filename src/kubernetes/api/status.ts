/**
 * The type Status of Kubernetes, and the error that contains it. Every error that a client can see is a StatusError.
 * Any other thrown error is a bug. The constructors are in status-errors.ts and use the exact texts of Kubernetes,
 * because clients and scripts compare them.
 * Source: API conventions, "Response Status Kind". Models apimachinery pkg/apis/meta/v1 Status.
 */

export type StatusReason =
  | ''
  | 'BadRequest'
  | 'Unauthorized'
  | 'Forbidden'
  | 'NotFound'
  | 'MethodNotAllowed'
  | 'NotAcceptable'
  | 'AlreadyExists'
  | 'Conflict'
  | 'Gone'
  | 'Expired'
  | 'RequestEntityTooLarge'
  | 'UnsupportedMediaType'
  | 'Invalid'
  | 'TooManyRequests'
  | 'InternalError'
  | 'ServiceUnavailable'
  | 'ServerTimeout'
  | 'Timeout';

export interface StatusCause {
  readonly reason?: string;
  readonly message?: string;
  readonly field?: string;
}

export interface StatusDetails {
  readonly name?: string;
  readonly group?: string;
  /** The resource or the kind, depending on the constructor. */
  readonly kind?: string;
  readonly uid?: string;
  readonly causes?: readonly StatusCause[];
  readonly retryAfterSeconds?: number;
}

export interface StatusMetadata {
  readonly continue?: string;
}

export interface Status {
  readonly kind: 'Status';
  readonly apiVersion: 'v1';
  /**
   * `continue` is set if a list cannot be continued consistently. With this token, it continues with the current
   * objects.
   */
  readonly metadata: StatusMetadata;
  readonly status: 'Success' | 'Failure';
  readonly message?: string;
  readonly reason?: StatusReason;
  readonly details?: StatusDetails;
  /** The HTTP status code. */
  readonly code: number;
}

/** An error with its Status. Validation and handlers throw it, and one place turns it into the response. */
export class StatusError extends Error {
  readonly status: Status;

  constructor(
    code: number,
    reason: StatusReason,
    message: string,
    details?: StatusDetails,
    metadata: StatusMetadata = {},
  ) {
    super(message);
    this.name = 'StatusError';
    this.status = {
      kind: 'Status',
      apiVersion: 'v1',
      metadata,
      status: 'Failure',
      message,
      ...(reason === '' ? {} : { reason }),
      ...(details === undefined ? {} : { details }),
      code,
    };
  }
}

/** Returns the Status for a successful deletion that has no object to return. */
export function successStatus(details: StatusDetails): Omit<Status, 'code'> {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', details };
}

/** Returns the reason of a StatusError. Returns undefined for other errors. */
export function reasonOf(error: unknown): StatusReason | undefined {
  return error instanceof StatusError ? (error.status.reason ?? '') : undefined;
}

/** Makes a StatusError from a Status, for example after it was sent as data. */
export function statusErrorOf(status: Status): StatusError {
  return new StatusError(status.code, status.reason ?? '', status.message ?? '', status.details, status.metadata);
}
