/** The pages that probes and load balancers read over HTTP. Models etcd server/etcdserver/api/etcdhttp/health.go. */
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
  | Page
  | { readonly request: StoreRequest; readonly next: (reply: StoreReply | EtcdFailure) => PageStep };

/** Begins to answer a request. `target` is its path and query. */
export function readPage(method: string, target: string): PageStep {
  const [path, ...parameters] = target.split(/[?&]/);
  if (method !== 'GET') return plain(405, 'Method Not Allowed');
  switch (path) {
    case '/health':
      return checkHealth(parameters);
    case '/livez':
      return probe('serializable_read', { type: 'status' });
    case '/readyz':
      return probe('linearizable_read', { type: 'readRevision' });
    case '/version':
      return json(200, { etcdserver: servedVersion, etcdcluster: servedVersion.replace(/\d+$/, '0') });
    default:
      return plain(404, '404 page not found');
  }
}

/** A member is healthy if it has no alarm, and a majority confirms a read. */
function checkHealth(parameters: readonly string[]): PageStep {
  const afterRead = (reply: StoreReply | EtcdFailure): Page =>
    health(reply.type === 'failure' ? `RANGE ERROR:${reply.message}` : '');
  return {
    request: { type: 'status' },
    next(reply) {
      if (reply.type !== 'status') return afterRead(reply);
      if (reply.status.isFull && !parameters.includes('exclude=NOSPACE')) return health('ALARM NOSPACE');
      if (parameters.includes('serializable=true')) return health('');
      if (reply.status.leader === noReplica) return health('RAFT NO LEADER');
      return { request: { type: 'readRevision' }, next: afterRead };
    },
  };
}

function probe(name: string, request: StoreRequest): PageStep {
  return {
    request,
    next: (reply) => (reply.type === 'failure' ? plain(503, `[-]${name} failed: ${reply.message}`) : plain(200, 'ok')),
  };
}

/** `reason` is empty for a healthy member. */
function health(reason: string): Page {
  return json(reason === '' ? 200 : 503, { health: String(reason === ''), reason });
}

function json(status: number, body: object): Page {
  return { status, contentType: 'application/json', text: JSON.stringify(body) };
}

function plain(status: number, line: string): Page {
  return { status, contentType: 'text/plain; charset=utf-8', text: `${line}\n` };
}
