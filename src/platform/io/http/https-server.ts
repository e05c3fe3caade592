/**
 * One HTTPS server of the Kubernetes API and its connections, with HTTP/2 and HTTP/1.1. https-listener.ts has one for
 * each port at which it listens.
 */
import type { Server as HttpServer } from 'node:http';
import { createSecureServer, type Http2SecureServer, type ServerHttp2Session } from 'node:http2';
import { Server } from 'node:net';
import { readInPieces } from '../../nodejs/sockets/http2-servers.ts';
import { streamsPerConnectionMax } from '../sockets/limits.ts';
import { closeAfterAccepting, OpenSockets } from '../sockets/listening.ts';
import { SilentServer } from '../sockets/silent-server.ts';

/** In PEM. */
export interface ServerCredentials {
  readonly certificate: string;
  readonly key: string;
  readonly authority: string;
}

/**
 * The limit for responses that a client has not read yet. Node.js adds them up for each connection, and refuses new
 * requests above the limit. HTTP/2 clients send many lists and other requests over one connection.
 */
const sessionMemoryMb = 4_096;
/** The maximum size of a request's headers, as in Kubernetes. The URL of an exec contains the whole command. */
const headerBytesMax = 1024 * 1024;
/**
 * An idle connection with HTTP/1.1 is closed after this time, as in Kubernetes. A request that arrives just then is
 * reset, and with the five seconds of Node.js that happens to clients that only pause.
 */
const idleMs = 90_000;

export class HttpsServer {
  readonly server: Http2SecureServer;
  readonly silence = new SilentServer();
  readonly #sessions = new Set<ServerHttp2Session>();
  readonly #sockets: OpenSockets;
  #isRetired = false;

  /** `disconnected` is called each time a connection has closed. */
  constructor({ certificate, key, authority }: ServerCredentials, disconnected: () => void) {
    const server = readInPieces(
      createSecureServer({
        allowHTTP1: true,
        cert: certificate,
        key,
        ca: authority,
        requestCert: true,
        // Clients without a certificate use a token. The API server reports invalid certificates.
        rejectUnauthorized: false,
        maxSessionMemory: sessionMemoryMb,
        settings: { maxConcurrentStreams: streamsPerConnectionMax },
      }),
    );
    // Node.js has no options for these if the server also supports HTTP/2.
    Object.assign(server, { maxHeaderSize: headerBytesMax, keepAliveTimeout: idleMs });
    this.server = server;
    this.silence.attach(server);
    this.#sockets = new OpenSockets(server, disconnected);
    server.on('sessionError', () => {});
    server.on('session', (session) => {
      this.#sessions.add(session);
      session.on('close', () => this.#sessions.delete(session));
      if (this.#isRetired) session.close();
    });
  }

  get connections(): number {
    return this.#sockets.size;
  }

  /** Closes the port, and then calls `closed`. HTTP/2 clients get their responses, and are asked to reconnect. */
  retire(closed: () => void): void {
    const retired = (): void => {
      this.#isRetired = true;
      for (const session of this.#sessions) session.close();
      closed();
    };
    // The server's own `close` also ends idle connections, on which a request may just be arriving.
    closeAfterAccepting(this.server, retired, () => Server.prototype.close.call(this.server));
  }

  closeIdleConnections(): void {
    // A server with `allowHTTP1` has the method, but its type does not.
    (this.server as unknown as HttpServer).closeIdleConnections();
  }

  close(): void {
    this.server.close();
    this.#sockets.destroy();
  }
}
