/** The few places where the real `node:http` and `node:http2` read the real clock, or share state among processes. */
import http from 'node:http';
import http2, { type Http2Server } from 'node:http2';
import https from 'node:https';
import type { Server } from 'node:net';
import {
  connectionsOf,
  type HttpParser,
  httpAgentModule,
  parserPool,
  requireInternals,
} from '../../../../platform/nodejs/internals.ts';
import { type Restore, replace } from '../../../../platform/nodejs/patch.ts';
import { currentSimulation, unscoped } from '../../../../platform/nodejs/scopes/scope.ts';
import { route } from '../../../../platform/nodejs/scopes/scoped-patch.ts';
import { adaptReplies } from './http2-replies.ts';
import type { NativeObjects } from './native-objects.ts';
import type { ProcessNetwork } from './process-network.ts';
import { onNetwork } from './sockets.ts';

type Agent = http.Agent & { addRequest(...args: unknown[]): void };
type HttpModule = typeof http | typeof https;

interface GlobalAgents {
  readonly initial: Agent;
  current: unknown;
}

export function simulateHttp(): readonly Restore[] {
  return [
    ...poolParsersByProcess(),
    // A server need not listen itself: another one can pass connections to it.
    ...['createServer', 'createSecureServer'].map((name) =>
      onNetwork(http2, name, (_network, _args, real) =>
        (real() as Http2Server).prependListener('session', (session) =>
          session.prependListener('stream', adaptReplies),
        ),
      ),
    ),
    separateGlobalAgent(http, httpAgentModule()),
    separateGlobalAgent(https, https),
    // The code of a test can have imported the real agent, whose sockets would outlive the run.
    onNetwork<Agent>(http.Agent.prototype, 'addRequest', (network, args, real, agent) => {
      const module = unscoped(() => [http, https].find(({ globalAgent }) => globalAgent === agent));
      if (module === undefined) return real();
      const own = agentsOf(network, module).initial;
      Object.assign(args[0] as object, { agent: own });
      return own.addRequest(...args);
    }),
    onNetwork(http.OutgoingMessage.prototype, '_storeHeader', storeHeader),
  ];
}

/** Node.js keeps the real date for all its servers, with a timer that must stay real. */
function storeHeader(
  _: ProcessNetwork,
  [, headers]: unknown[],
  real: () => unknown,
  message: { _header: string },
): void {
  const names = Array.isArray(headers)
    ? headers.flatMap((each, index) => (Array.isArray(headers[0]) ? each[0] : index % 2 === 0 ? each : []))
    : Object.keys(headers ?? {});
  unscoped(real);
  if (!names.some((name) => /^date$/i.test(name)))
    message._header = message._header.replace(/(?<=\r\nDate: ).*/, () => new Date().toUTCString());
}

/** Each process reads and assigns its own `globalAgent`. Node.js keeps that of `module` in `holder`. */
function separateGlobalAgent(module: HttpModule, holder: object): Restore {
  const ownAgents = (): GlobalAgents | undefined => {
    const network = currentSimulation()?.network as ProcessNetwork | undefined;
    return network && agentsOf(network, module);
  };
  const assign = (agent: unknown): boolean => {
    const own = ownAgents();
    if (own !== undefined) own.current = agent;
    return own !== undefined;
  };
  return route(holder, 'globalAgent', (real) => ownAgents()?.current ?? real, assign);
}

function agentsOf(network: ProcessNetwork, module: HttpModule): GlobalAgents {
  return network.singleton(module, () => {
    const initial = new module.Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5_000 }) as Agent;
    return { initial, current: initial };
  });
}

/** A parser returns to the process that has created it, whoever frees it, because it is closed with that process. */
function poolParsersByProcess(): readonly Restore[] {
  requireInternals('pools of HTTP parsers');
  const pool = parserPool();
  const free = pool.free.bind(pool);
  const owners = new WeakMap<HttpParser, NativeObjects>();
  return [
    onNetwork(pool, 'alloc', ({ natives }) => {
      const parser = natives.freeParsers.pop() ?? natives.addParser(pool.ctor());
      owners.set(parser, natives);
      return parser;
    }),
    replace(pool, 'free', (parser) => {
      owners.get(parser)?.freeParsers.push(parser);
      return owners.has(parser) || free(parser);
    }),
  ];
}

export function adaptHttpServer(server: Server): void {
  server.once('listening', () => expireInVirtualTime(server));
}

/** A slow request counts from the first periodic check that sees it. */
function expireInVirtualTime(server: Server): void {
  const connections = connectionsOf(server);
  if (connections === undefined) return;
  const seen = new WeakMap<object, { readonly written: number; readonly atMs: number }>();
  const ageMs = ({ socket }: HttpParser): number => {
    if (socket === null) return 0;
    const { bytesWritten: written } = socket;
    if (seen.get(socket)?.written !== written) seen.set(socket, { written, atMs: performance.now() });
    return performance.now() - (seen.get(socket)?.atMs ?? 0);
  };
  connections.expired = (headersMs, requestMs) =>
    connections.active().filter((parser) => {
      const limitMs = parser.incoming?.complete === false ? requestMs : headersMs || requestMs;
      return limitMs > 0 && ageMs(parser) >= limitMs;
    });
}
