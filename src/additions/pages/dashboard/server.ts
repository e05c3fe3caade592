/** The HTTPS server of a dashboard. src/additions/pages/dashboard/core/guard.ts decides which requests are allowed. */

import { randomBytes } from 'node:crypto';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import { tap } from 'rxjs';
import { utf8Text } from '../../../base/bytes.ts';
import { controlBodyMax } from '../../../cli/core/control.ts';
import { describeKinds } from '../../../cluster/faults/core/entered-fault.ts';
import { FaultPlanError } from '../../../cluster/faults/core/plan-error.ts';
import type { RunningCluster } from '../../../cluster/lifecycle/running-cluster.ts';
import { MembershipError } from '../../../cluster/membership/membership-error.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { readActors } from '../../../cluster/reports/actors.ts';
import type { ActorInfo } from '../../../cluster/reports/core/actor-tree.ts';
import type { ClusterCertificates } from '../../../cluster/topology/identity.ts';
import { listenHost } from '../../../cluster/topology/names.ts';
import { StatusError } from '../../../kubernetes/api/status.ts';
import { isSameText } from '../../../platform/io/crypto/same-text.ts';
import { pageFile, pagePolicy } from '../../../platform/io/files/page-file.ts';
import { collectBody, headersOf } from '../../../platform/io/http/incoming-request.ts';
import { listenAt, OpenSockets } from '../../../platform/io/sockets/listening.ts';
import { executeCommand } from './actions.ts';
import { actorsView } from './core/actors-view.ts';
import { type BoardTexts, changeBetween } from './core/board-texts.ts';
import { parseCommand } from './core/commands.ts';
import { faultViews } from './core/fault-views.ts';
import { type Guard, judge, pageHeaders } from './core/guard.ts';
import { pageStreamsMax } from './core/limits.ts';
import type { FaultView } from './core/messages.ts';
import { type EventSource, streamEvents } from './event-stream.ts';
import { DashboardFeed } from './feed.ts';
import { DashboardObjects } from './objects.ts';

export interface DashboardServer {
  readonly port: number;
  readonly token: string;
  close(): void;
}

const text = { 'content-type': 'text/plain; charset=utf-8' } as const;
const json = { 'content-type': 'application/json' } as const;

/**
 * Resolves when the server listens. Rejects with ClusterOptionsError if it cannot. With `port` 0, uses any free port.
 */
export async function serveDashboard(
  cluster: RunningCluster,
  { server: cert, serverKey: key }: ClusterCertificates,
  port: number,
): Promise<DashboardServer> {
  const server = createSecureServer({ allowHTTP1: true, cert, key });
  const sockets = new OpenSockets(server);
  server.on('sessionError', () => {});
  const bound = await new Promise<number>((resolve, reject) => {
    const failed = (message: string): void =>
      reject(new ClusterOptionsError(`the dashboard cannot listen at port ${port}: ${message}`));
    listenAt(server, { host: listenHost, port }, (event) => resolve(event.port), failed);
  });
  const [token = '', secret = ''] = [0, 1].map(() => randomBytes(24).toString('base64url'));
  const pages = new Pages(cluster, { port: bound, token, secret, isSame: isSameText });
  server.on('request', (request, response) => pages.respond(request, response));
  return {
    port: bound,
    token,
    close: () => {
      pages.close();
      server.close();
      sockets.destroy();
    },
  };
}

class Pages {
  readonly #cluster: RunningCluster;
  readonly #guard: Guard;
  readonly #feed: DashboardFeed;
  readonly #objects: DashboardObjects;
  #streams = 0;

  constructor(cluster: RunningCluster, guard: Guard) {
    this.#cluster = cluster;
    this.#guard = guard;
    this.#feed = new DashboardFeed(cluster);
    this.#objects = new DashboardObjects(cluster);
  }

  close(): void {
    this.#feed.close();
  }

  respond(request: Http2ServerRequest, response: Http2ServerResponse): void {
    response.on('error', () => {});
    request.on('error', () => {});
    const headers = headersOf(request);
    headers['host'] ??= request.authority;
    for (const [name, value] of Object.entries(pageHeaders)) response.setHeader(name, value);
    const judgement = judge({ method: request.method, target: request.url, headers }, this.#guard);
    if (judgement.type === 'refused') return end(response, judgement.status, text, `${judgement.message}\n`);
    if (judgement.type === 'entered') return end(response, 303, { location: '/', 'set-cookie': judgement.cookie }, '');
    const respond = async (): Promise<void> => {
      if (request.method === 'POST' && request.url === '/control') return this.#control(request, response);
      const { pathname, searchParams } = new URL(request.url, `https://${listenHost}`);
      return request.method === 'GET'
        ? this.#show(response, pathname, searchParams)
        : end(response, 405, text, 'only GET, and POST to /control\n');
    };
    respond().catch((error: unknown) => {
      if (!response.headersSent) end(response, statusOf(error), text, `${(error as Error).message}\n`);
    });
  }

  async #show(response: Http2ServerResponse, path: string, asked: URLSearchParams): Promise<void> {
    switch (path) {
      case '/':
        return end(response, 200, htmlHeaders(), pageFile('dashboard', 'threemaster', null));
      case '/events':
        return this.#stream(response, { board: this.#board(), happenings: this.#timeline() });
      case '/rates':
        return this.#stream(response, { rates: this.#rates() });
      case '/recording':
        return end(response, 200, json, JSON.stringify(this.#feed.recording()));
      case '/fault-kinds':
        return end(response, 200, json, JSON.stringify(describeKinds()));
      case '/faults':
        return end(response, 200, json, JSON.stringify(this.#faults()));
      case '/actors':
        return end(response, 200, json, JSON.stringify(actorsView(await this.#actors(), asked.get('find') ?? '')));
      case '/kinds':
        return end(response, 200, json, JSON.stringify(await this.#objects.kinds()));
      case '/table':
        return end(response, 200, json, JSON.stringify(await this.#objects.table(asked, closingOf(response))));
      case '/yaml':
        return end(response, 200, text, await this.#objects.yaml(asked));
      case '/why':
        return end(response, 200, json, JSON.stringify(await this.#objects.why(asked)));
      case '/log':
        return end(response, 200, json, JSON.stringify(await this.#objects.log(asked)));
      default:
        return end(response, 404, text, 'there is no such page\n');
    }
  }

  #faults(): readonly FaultView[] {
    return faultViews(this.#cluster.faultPlans.inEffect(), this.#cluster.parts.fabric.trueMs());
  }

  #actors(): Promise<readonly ActorInfo[]> {
    const { parts, faults, deadLetters } = this.#cluster;
    return readActors({ ...parts, faults, deadLetters });
  }

  #control(request: Http2ServerRequest, response: Http2ServerResponse): Promise<void> {
    return new Promise((resolve, reject) => {
      const take = async (body: Uint8Array): Promise<void> => {
        const parsed = parseCommand(utf8Text(body));
        if (parsed.type === 'malformed') return end(response, 400, text, `${parsed.message}\n`);
        await executeCommand(this.#cluster, parsed.command);
        end(response, 200, json, '{}');
      };
      const whole = (body: Uint8Array): void => void take(body).then(resolve, reject);
      collectBody(request, controlBodyMax, whole, () => end(response, 413, text, 'too long\n'));
    });
  }

  #stream(response: Http2ServerResponse, sources: Readonly<Record<string, EventSource>>): void {
    if (this.#streams >= pageStreamsMax) return end(response, 503, text, 'too many pages are open\n');
    this.#streams += 1;
    response.on('close', () => {
      this.#streams -= 1;
    });
    streamEvents(response, sources);
  }

  #board(): EventSource {
    let sent: BoardTexts = new Map();
    let latest = sent;
    const changes$ = this.#feed.board$.pipe(
      tap((texts) => {
        latest = texts;
      }),
    );
    const next = (): string | null => {
      const change = changeBetween(sent, latest);
      sent = latest;
      return change;
    };
    return { changes$, next };
  }

  #timeline(): EventSource {
    let lastId = 0;
    const next = (): string | null => {
      const rows = this.#feed.timelineRowsAfter(lastId);
      lastId = rows.at(-1)?.id ?? lastId;
      return rows.length === 0 ? null : JSON.stringify(rows);
    };
    return { changes$: this.#feed.timelineChanged$, next };
  }

  #rates(): EventSource {
    let latest: string | null = null;
    const changes$ = this.#feed.rates$.pipe(
      tap((rates) => {
        latest = JSON.stringify(rates);
      }),
    );
    const next = (): string | null => {
      const rates = latest;
      latest = null;
      return rates;
    };
    return { changes$, next };
  }
}

function closingOf(response: Http2ServerResponse): AbortSignal {
  const closed = new AbortController();
  response.on('close', () => closed.abort());
  return closed.signal;
}

function htmlHeaders(): object {
  const policy = `${pagePolicy('dashboard')}; frame-ancestors 'none'`;
  return { 'content-type': 'text/html; charset=utf-8', 'content-security-policy': policy };
}

function end(response: Http2ServerResponse, status: number, headers: object, body: string): void {
  response.writeHead(status, headers as never);
  response.end(body);
}

function statusOf(error: unknown): number {
  if (error instanceof StatusError) return error.status.code;
  if (error instanceof MembershipError) return 409;
  return error instanceof ClusterOptionsError || error instanceof FaultPlanError ? 400 : 500;
}
