/**
 * The HTTP endpoints ("pages") of the etcd-compatible API: `/health`, `/livez`, `/readyz` and `/version`. Models etcd
 * server/etcdserver/api/etcdhttp/health.go.
 */
import { noReplica } from '../raft/message.ts';
import type { StoreReply, StoreRequest } from '../replica/store-request.ts';
import type { EtcdFailure } from './failure.ts';
import { servedVersion } from './maintenance-calls.ts';

interface Page {
  readonly status: number;
  readonly contentType: string;
  readonly text: string;
}

/** A page, or the request to the store that it needs first. */
export type PageStep =
  Page | { readonly request: StoreRequest; readonly next: (reply: StoreReply | EtcdFailure) => PageStep };

interface Check {
  readonly name: string;
  /** The request to the store whose failure fails the check. */
  readonly request?: StoreRequest;
  readonly needsVote?: true;
}

const serializableRead: Check = { name: 'serializable_read', request: { type: 'status' } };
const checksByPath: Readonly<Record<string, readonly Check[]>> = {
  '/livez': [serializableRead],
  '/readyz': [
    // It fails with the alarm CORRUPT, which this store never raises.
    { name: 'data_corruption' },
    serializableRead,
    { name: 'linearizable_read', request: { type: 'readRevision' } },
    { name: 'non_learner', needsVote: true },
  ],
};

/** Begins to respond to a request. `target` is its path and query. */
export function readPage(method: string, target: string, isLearner = false): PageStep {
  const [path = '', ...query] = target.split('?');
  const page = pageAt(path, parametersOf(query.join('?')), isLearner);
  if (page === null) return plain(404, '404 page not found');
  return method === 'GET' ? page : plain(405, 'Method Not Allowed');
}

/** Returns the values of a parameter. */
type ValuesOf = (name: string) => readonly string[];

function parametersOf(query: string): ValuesOf {
  const decoded = (text: string): string =>
    text.replaceAll(/%([\da-f]{2})/gi, (_, digits: string) => String.fromCodePoint(Number.parseInt(digits, 16)));
  const pairs = query.split('&').map((pair) => pair.split('=').map(decoded));
  return (wanted) => pairs.flatMap(([name, ...value]) => (name === wanted ? [value.join('=')] : []));
}

function pageAt(path: string, valuesOf: ValuesOf, isLearner: boolean): PageStep | null {
  if (path === '/health') return checkHealth(valuesOf);
  if (path === '/version') {
    const text = JSON.stringify({ etcdserver: servedVersion, etcdcluster: servedVersion.replace(/\d+$/, '0') });
    return { status: 200, contentType: 'application/json', text };
  }
  const run = (checks: readonly Check[]): PageStep => probe(checks, [], isLearner, valuesOf('verbose').length > 0);
  for (const [root, checks] of Object.entries(checksByPath)) {
    if (path === root) return run(checks.filter(({ name }) => !valuesOf('exclude').includes(name)));
    const single = checks.find(({ name }) => path === `${root}/${name}`);
    if (single !== undefined) return run([single]);
  }
  return null;
}

/** A member is healthy if it has no alarm, and a majority confirms a read. */
function checkHealth(valuesOf: ValuesOf): PageStep {
  const afterRead = (reply: StoreReply | EtcdFailure): Page =>
    health(reply.type === 'failure' ? `RANGE ERROR:${reply.message}` : '');
  return {
    request: { type: 'status' },
    next(reply) {
      if (reply.type !== 'status') return afterRead(reply);
      if (reply.status.isFull && !valuesOf('exclude').includes('NOSPACE')) return health('ALARM NOSPACE');
      if (valuesOf('serializable')[0] === 'true') return health('');
      if (reply.status.leader === noReplica) return health('RAFT NO LEADER');
      return { request: { type: 'readRevision' }, next: afterRead };
    },
  };
}

/** Runs the checks one after another. `lines` has the results of the earlier ones. */
function probe(checks: readonly Check[], lines: readonly string[], isLearner: boolean, isVerbose: boolean): PageStep {
  const [check, ...others] = checks;
  if (check === undefined) {
    if (lines.some((line) => line.startsWith('[-]'))) return plain(503, lines.join(''));
    return plain(200, `${isVerbose ? lines.join('') : ''}ok`);
  }
  const { name, request, needsVote } = check;
  const next = (problem: string | null): PageStep => {
    const line = problem === null ? `[+]${name} ok\n` : `[-]${name} failed: ${problem}\n`;
    return probe(others, [...lines, line], isLearner, isVerbose);
  };
  if (request === undefined) return next(needsVote && isLearner ? 'not supported for learner' : null);
  return { request, next: (reply) => next(reply.type === 'failure' ? reply.message : null) };
}

/** `reason` is empty for a healthy member. */
function health(reason: string): Page {
  const text = JSON.stringify({ health: String(reason === ''), reason });
  return reason === '' ? { ...plain(200, ''), text } : plain(503, text);
}

function plain(status: number, line: string): Page {
  return { status, contentType: 'text/plain; charset=utf-8', text: `${line}\n` };
}
