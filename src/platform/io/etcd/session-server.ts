/**
 * Creates the HTTP/2 server for one client connection to etcd's gRPC API, without the rapid-reset protection of
 * Node.js. Each cancelled gRPC call resets a stream, and Node.js closes a connection after 1,000 resets. That limit is
 * meant for anonymous clients, whereas these have shown a certificate.
 */
import { createServer, type Http2Server } from 'node:http2';
import { readInPieces } from '../../nodejs/sockets/http2-servers.ts';
import { streamsPerConnectionMax } from '../sockets/limits.ts';

const options = {
  // Above this limit, Node.js would refuse new calls. The server lets them wait instead, and bounds the memory itself.
  maxSessionMemory: Number.MAX_SAFE_INTEGER,
  settings: { maxConcurrentStreams: streamsPerConnectionMax },
  streamResetBurst: 2 ** 31 - 1,
  streamResetRate: 2 ** 31 - 1,
};

export function createSessionServer(): Http2Server {
  return readInPieces(createServer(options));
}
