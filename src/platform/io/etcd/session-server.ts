/**
 * Creates the HTTP/2 server for one client connection to etcd's gRPC API, without the rapid-reset protection of
 * Node.js. Each cancelled gRPC call resets a stream, and Node.js closes a connection after 1,000 resets. That limit is
 * meant for anonymous clients, whereas these have shown a certificate.
 */
import { constants, createServer, type Http2Server, type Http2Stream } from 'node:http2';
import { readInPieces } from '../../nodejs/sockets/http2-servers.ts';
import { streamsPerConnectionMax } from '../sockets/limits.ts';
import type { Timers } from './grpc-call.ts';

const options = {
  // Above this limit, Node.js would refuse new calls. The server lets them wait instead, and bounds the memory itself.
  maxSessionMemory: Number.MAX_SAFE_INTEGER,
  settings: { maxConcurrentStreams: streamsPerConnectionMax },
  streamResetBurst: 2 ** 31 - 1,
  streamResetRate: 2 ** 31 - 1,
};

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
/**
 * Node.js before 22.10 lacks the two `streamReset` options. There, RST_STREAM frames are filtered out before the
 * session sees them, and the server closes those streams itself.
 */
const hasResetOptions = major > 22 || (major === 22 && minor >= 10);

export function createSessionServer({ setTimeout }: Timers): Http2Server {
  const server = createServer(options);
  if (hasResetOptions) return readInPieces(server);
  const streams = new Map<number | undefined, Http2Stream>();
  server.on('stream', (stream) => {
    const { id } = stream;
    streams.set(id, stream);
    stream.on('close', () => streams.delete(id));
  });
  // The frames before the reset, which may open its stream, have not reached the session yet.
  return readInPieces(server, undefined, (id) => setTimeout(() => streams.get(id)?.close(constants.NGHTTP2_CANCEL), 0));
}
