/**
 * The gRPC errors of the etcd-compatible API, and the mapping from store errors to them. Clients compare their messages
 * word for word. Models etcd api/v3rpc/rpctypes/error.go.
 */
import { replyTooLargeText, type StoreErrorCode } from '../replica/store-error.ts';

/** The status codes of gRPC that the server uses. */
export const grpcCodes = {
  unknown: 2,
  invalidArgument: 3,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;

/** The gRPC status of a failed call. */
export interface EtcdFailure {
  readonly type: 'failure';
  readonly code: number;
  readonly message: string;
  /**
   * Set if the reply exceeded the size limit of this request but not the store's maximum: the size that it would have.
   */
  readonly replyBytes?: number;
}

export function failure(code: keyof typeof grpcCodes, message: string): EtcdFailure {
  return { type: 'failure', code: grpcCodes[code], message };
}

const timedOut = failure('unavailable', 'etcdserver: request timed out');

export const failures = {
  emptyKey: failure('invalidArgument', 'etcdserver: key is not provided'),
  keyNotFound: failure('invalidArgument', 'etcdserver: key not found'),
  valueProvided: failure('invalidArgument', 'etcdserver: value is provided'),
  leaseProvided: failure('invalidArgument', 'etcdserver: lease is provided'),
  tooManyOperations: failure('invalidArgument', 'etcdserver: too many operations in txn request'),
  duplicateKey: failure('invalidArgument', 'etcdserver: duplicate key given in txn request'),
  invalidSortOption: failure('invalidArgument', 'etcdserver: invalid sort option'),
  requestTooLarge: failure('invalidArgument', 'etcdserver: request is too large'),
  compacted: failure('outOfRange', 'etcdserver: mvcc: required revision has been compacted'),
  futureRevision: failure('outOfRange', 'etcdserver: mvcc: required revision is a future revision'),
  noSpace: failure('resourceExhausted', 'etcdserver: mvcc: database space exceeded'),
  tooManyRequests: failure('resourceExhausted', 'etcdserver: too many requests'),
  leaseNotFound: failure('notFound', 'etcdserver: requested lease not found'),
  leaseExists: failure('failedPrecondition', 'etcdserver: lease already exists'),
  leaseTooLong: failure('outOfRange', 'etcdserver: too large lease TTL'),
  memberNotFound: failure('notFound', 'etcdserver: member not found'),
  notLearner: failure('failedPrecondition', 'etcdserver: can only promote a learner member'),
  learnerBehind: failure(
    'failedPrecondition',
    'etcdserver: can only promote a learner member which is in sync with leader',
  ),
  peerUrlExists: failure('failedPrecondition', 'etcdserver: Peer URLs already exists'),
  unhealthy: failure('unavailable', 'etcdserver: unhealthy cluster'),
  notForLearner: failure('failedPrecondition', 'etcdserver: rpc not supported for learner'),
  notEnoughStarted: failure(
    'failedPrecondition',
    'etcdserver: re-configuration failed due to not enough started members',
  ),
  notLeader: failure('failedPrecondition', 'etcdserver: not leader'),
  badTransferee: failure('failedPrecondition', 'etcdserver: bad leader transferee'),
  transferTimedOut: failure('unknown', 'etcdserver: request timed out, leader transfer took too long'),
  noLeader: failure('unavailable', 'etcdserver: no leader'),
  leaderChanged: failure('unavailable', 'etcdserver: leader changed'),
  malformed: failure('internal', 'grpc: error unmarshalling request'),
  noRequest: failure('unknown', 'EOF'),
  stopped: failure('unavailable', 'etcdserver: server stopped'),
  timedOut,
  noRootUser: failure('failedPrecondition', 'etcdserver: root user does not exist'),
  noRootRole: failure('failedPrecondition', 'etcdserver: root user does not have root role'),
  userExists: failure('failedPrecondition', 'etcdserver: user name already exists'),
  userEmpty: failure('invalidArgument', 'etcdserver: user name is empty'),
  userNotFound: failure('failedPrecondition', 'etcdserver: user name not found'),
  roleExists: failure('failedPrecondition', 'etcdserver: role name already exists'),
  roleEmpty: failure('invalidArgument', 'etcdserver: role name is empty'),
  roleNotFound: failure('failedPrecondition', 'etcdserver: role name not found'),
  roleNotGranted: failure('failedPrecondition', 'etcdserver: role is not granted to the user'),
  permissionNotGiven: failure('invalidArgument', 'etcdserver: permission not given'),
  permissionNotGranted: failure('failedPrecondition', 'etcdserver: permission is not granted to the role'),
  permissionDenied: failure('permissionDenied', 'etcdserver: permission denied'),
  authFailed: failure('invalidArgument', 'etcdserver: authentication failed, invalid user ID or password'),
  authNotEnabled: failure('failedPrecondition', 'etcdserver: authentication is not enabled'),
  invalidToken: failure('unauthenticated', 'etcdserver: invalid auth token'),
  invalidManagement: failure('invalidArgument', 'etcdserver: invalid auth management'),
} as const;

const byStoreCode: Readonly<Record<StoreErrorCode, EtcdFailure>> = {
  compacted: failures.compacted,
  futureRevision: failures.futureRevision,
  leaseNotFound: failures.leaseNotFound,
  leaseExists: failures.leaseExists,
  keyNotFound: failures.keyNotFound,
  duplicateKey: failures.duplicateKey,
  noSpace: failures.noSpace,
  replyTooLarge: failure('resourceExhausted', `threemaster: ${replyTooLargeText}`),
  noLeader: failures.noLeader,
  proposalDropped: failures.leaderChanged,
  outcomeUnknown: timedOut,
  timeout: timedOut,
  invalidRequest: failure('invalidArgument', 'threemaster: invalid request'),
  requestTooLarge: failures.requestTooLarge,
  tooManyOperations: failures.tooManyOperations,
  tooManyRequests: failures.tooManyRequests,
  emptyKey: failures.emptyKey,
  invalidLease: failures.leaseTooLong,
  invalidMembership: failures.memberNotFound,
  notMember: failures.stopped,
  refused: failure('permissionDenied', 'etcdserver: permission denied'),
  unsupported: failure('unimplemented', 'threemaster: not possible while an etcd serves as the store'),
};

/** Returns the error of etcd for an error of the store. */
export function failureOf(code: StoreErrorCode): EtcdFailure {
  return byStoreCode[code];
}

/** Returns a failure as Go prints it. etcd's client compares the reason of a refused watch with this text. */
export function failureText({ code, message }: EtcdFailure): string {
  const [name = ''] = Object.entries(grpcCodes).find(([, number]) => number === code) ?? [];
  return `rpc error: code = ${name.charAt(0).toUpperCase()}${name.slice(1)} desc = ${message}`;
}
