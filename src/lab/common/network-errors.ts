/**
 * Recognizes the errors that sockets, `fetch` and common database clients throw when an injected fault hits them, so
 * that the lab does not report them as bugs. An error is `refused` if the request certainly had no effect, and
 * `unclear` if its outcome is indeterminate.
 */

import { causesOf } from '../user-code/user-lines.ts';

type NetworkOutcome = 'refused' | 'unclear';

interface ClientError extends Partial<Error> {
  readonly code?: unknown;
  readonly response?: { readonly status?: unknown; readonly statusCode?: unknown } | null;
}

/** Patterns for the code, name, class or message of an error. Many clients give their errors only a message. */
const errorPatterns: readonly (readonly [NetworkOutcome, RegExp])[] = [
  // Node.js, and the HTTP clients that pass its codes on
  ['refused', /^(ECONNREFUSED|E(HOST|NET)(UNREACH|DOWN)|ENOTFOUND|EAI_AGAIN|ESERVFAIL|UND_ERR_CONNECT_TIMEOUT)$/],
  ['unclear', /^(ECONN(RESET|ABORTED)|EPIPE|ETIMED?OUT|UND_ERR_(SOCKET|(HEADERS|BODY)_TIMEOUT)|TimeoutError)$/],
  [
    'unclear',
    /^ERR_(STREAM_(PREMATURE_CLOSE|DESTROYED)|SOCKET_CLOSED|HTTP2_(STREAM_CANCEL|(GOAWAY|INVALID)_SESSION))$/,
  ],
  // fetch, if a connection that is not kept alive ends within the body
  ['unclear', /^(UND_ERR_RES_CONTENT_LENGTH_MISMATCH|(HPE_)?INVALID_EOF_STATE)$|\(Invalid EOF state\)$/],
  // axios, ws and gRPC
  ['unclear', /^(stream has been aborted|Opening handshake has timed out|Unexpected server response: 50[234])$/],
  ['unclear', /^(4 DEADLINE_EXCEEDED|14 UNAVAILABLE): /],
  // Redis, ioredis and node-redis
  ['refused', /^(READONLY|LOADING|MASTERDOWN|CLUSTERDOWN|NOREPLICAS|TRYAGAIN) /],
  ['refused', /^(Stream isn't writeable |ClientOfflineError$)/],
  ['unclear', /^(Command timed out$|Connection is closed\.$|All sentinels are unreachable|None of startup nodes )/],
  ['unclear', /^(MaxRetriesPerRequest|SocketClosedUnexpectedly|(Socket|Connection)Timeout|ClientClosed)Error$/],
  // PostgreSQL: a server that stops, starts or is a standby. Then pg
  ['unclear', /^(57P0[123]|25006)$/],
  ['refused', /^(timeout (expired|exceeded when trying to connect)$|Client has encountered a connection error)/],
  ['unclear', /^(Connection terminated (unexpectedly|due to connection timeout)|Query read timeout)$/],
  // mysql2 and mongodb
  [
    'unclear',
    /^(PROTOCOL_(CONNECTION_LOST|SEQUENCE_TIMEOUT)|Can't add new command when connection is in closed state)$/,
  ],
  ['unclear', /^Mongo(Network(Timeout)?|ServerSelection|PoolCleared)Error$/],
];
const gatewayStatuses: ReadonlySet<unknown> = new Set([502, 503, 504]);

/** Returns undefined if no fault of a network or a server explains an error or one of its causes. */
export function networkOutcome(error: unknown): NetworkOutcome | undefined {
  for (const { code, name, message, response, constructor: type } of causesOf(error) as readonly ClientError[]) {
    if (name === 'AssertionError') return undefined;
    if (gatewayStatuses.has(response?.status ?? response?.statusCode)) return 'unclear';
    const texts = [code, name, type?.name, message].filter((text) => typeof text === 'string');
    const [outcome] = errorPatterns.find(([, pattern]) => texts.some((text) => pattern.test(text))) ?? [];
    if (outcome !== undefined) return outcome;
  }
  return undefined;
}

/** Returns whether a signal has ended a call. axios has its own name for that. */
export function isAbort({ name }: Error): boolean {
  return name === 'AbortError' || name === 'CanceledError';
}

/** Classifies a network error from its text in a log, which includes its causes and fields. */
export function networkOutcomeInLog(printed: string): NetworkOutcome | undefined {
  if (printed.startsWith('AssertionError')) return undefined;
  const lines = printed.split('\n').filter((line) => !/^\s+at /.test(line));
  const texts = lines.flatMap((line) => [line.slice(line.indexOf(': ') + 1).trim(), ...(line.match(/\w+/g) ?? [])]);
  const [outcome] = errorPatterns.find(([, pattern]) => texts.some((text) => pattern.test(text))) ?? [];
  return outcome;
}
