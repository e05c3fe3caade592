/**
 * The HTTPS proxy on loopback between the operator under test and its cluster, through which faults are injected into
 * its requests. It accepts only requests with its own token. It speaks HTTP/1.1, so that each request has its own
 * connection, which a fault can break without affecting others.
 */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, createServer, request as openRequest } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { Access } from '../../../cluster/access.ts';
import type { ClusterCertificates } from '../../../cluster/topology/identity.ts';
import { requestEntityTooLarge, unauthorized } from '../../../kubernetes/api/status-errors.ts';
import { endToEndHeaders } from '../../../kubernetes/http/forwarding.ts';
import { formatKubeconfig, kubeconfig } from '../../../kubernetes/http/kubeconfig.ts';
import { isSameText } from '../../../platform/io/crypto/same-text.ts';
import { collectBody } from '../../../platform/io/http/incoming-request.ts';
import { PassedUpgrade } from '../../../platform/io/http/passed-upgrade.ts';
import { OpenSockets } from '../../../platform/io/sockets/listening.ts';
import { type Forward, ProxiedExchange, refuse } from './proxied-exchange.ts';

export interface OperatorProxy {
  /** The text of a kubeconfig file that leads here. */
  readonly kubeconfig: string;
  readonly port: number;
  readonly token: string;
  /** Serves a connection that another server has accepted. */
  accept(socket: Socket): void;
  /** Breaks all connections, as when the operator has died. */
  disconnect(): void;
  close(): void;
}

/** Kubernetes accepts objects up to 3 MB. */
const bodyBytesMax = 8 * 1024 * 1024;
const host = '127.0.0.1';
/** Headers that the proxy sets itself. Some responses are read here, so they are not compressed on the way. */
const ownHeaders: ReadonlySet<string> = new Set(['accept-encoding', 'authorization', 'content-length', 'host']);

/** `take` responds to a request. If its connection to the cluster breaks, that of the operator breaks, too. */
export async function openProxy(
  access: Pick<Access, 'url' | 'token' | 'authority'> & { readonly namespace?: string },
  certificates: ClusterCertificates,
  take: (exchange: ProxiedExchange) => Promise<void>,
): Promise<OperatorProxy> {
  const token = randomBytes(24).toString('hex');
  const isAllowed = ({ headers }: IncomingMessage): boolean =>
    isSameText(headers.authorization ?? '', `Bearer ${token}`);
  const agent = new Agent({ secureContext: createSecureContext({ ca: access.authority }), keepAlive: true });
  const forward: Forward = ({ method, rawHeaders }, path, changed) => {
    const passed = Object.entries(endToEndHeaders(rawHeaders)).filter(([name]) => !ownHeaders.has(name));
    const headers = { ...Object.fromEntries(passed), authorization: `Bearer ${access.token}`, ...changed };
    return openRequest(access.url, { agent, method, path, headers });
  };
  const server = createServer({ cert: certificates.server, key: certificates.serverKey }, (request, response) => {
    if (!isAllowed(request)) return refuse(response, unauthorized());
    const whole = (body: Uint8Array): void =>
      void take(new ProxiedExchange(request, response, body, forward)).catch((error: NodeJS.ErrnoException) => {
        // Only errors of connections have a code. Others are mistakes of this program.
        if (error.code === undefined) throw error;
        request.socket.destroy();
      });
    const tooLarge = () => refuse(response, requestEntityTooLarge(`the body has more than ${bodyBytesMax} bytes`));
    collectBody(request, bodyBytesMax, whole, tooLarge);
  });
  // Closing an idle connection could break a request that is just being sent, which would be a fault of its own.
  server.keepAliveTimeout = 0;
  // The connections of exec, attach and port-forward carry other protocols than HTTP.
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    if (!isAllowed(request)) return void socket.destroy();
    const passed = new PassedUpgrade(request, socket, head, () => socket.destroy());
    const upstream = forward(request, request.url ?? '/', passed.askingHeaders).on('error', () => socket.destroy());
    socket.on('close', () => upstream.destroy());
    passed.begin(upstream, ({ rawHeaders }) => endToEndHeaders(rawHeaders));
  });
  const sockets = new OpenSockets(server);
  await once(server.listen(0, host), 'listening');
  const { port } = server.address() as AddressInfo;
  const { namespace = 'default' } = access;
  const facts = { namespace, name: 'threemaster-lab', server: `https://${host}:${port}`, userName: 'program', token };
  return {
    kubeconfig: formatKubeconfig(kubeconfig({ ...facts, authorityCertificate: certificates.authority })),
    port,
    token,
    accept: (socket) => void server.emit('connection', socket),
    disconnect: () => sockets.destroy(),
    close: () => {
      server.close();
      sockets.destroy();
      agent.destroy();
    },
  };
}
