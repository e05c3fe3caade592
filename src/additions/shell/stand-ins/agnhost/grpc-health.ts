/**
 * `agnhost grpc-health-checking`: a gRPC health service whose status can be changed. Models
 * test/images/agnhost/grpc-health-checking and grpc.health.v1. A message consists of one byte, its length in four
 * bytes, and protobuf. The status of a call is in the trailers.
 */
import { createSecureServer, createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { goDuration } from '../../../../base/go-duration.ts';
import { respond, serve, serveUntilEnd } from '../http-serving.ts';
import { command, identityOf, route } from './command.ts';
import { int, text } from './flags.ts';

const serving = 1;
const notServing = 2;
const notFound = { code: 5, message: 'unknown service' };
const unimplemented = { code: 12, message: 'unimplemented' };
const headBytes = 5;
const messageBytesMax = 64 * 1024;

export const grpcHealthChecking = command({
  summary: 'Answers health checks over gRPC',
  flags: {
    port: int(5_000, 'Port for gRPC'),
    'http-port': int(8_080, 'Port for /make-serving and /make-not-serving'),
    'delay-unhealthy-sec': int(-1, 'Seconds after which it no longer serves; below zero: never'),
    service: text('', 'The service for which it answers'),
    'tls-cert-file': text('', 'File of a certificate for gRPC'),
    'tls-private-key-file': text('', 'File of the key of that certificate'),
  },
  async run(call, flags, log) {
    const startedMs = performance.now();
    const {
      port,
      service,
      'http-port': httpPort,
      'delay-unhealthy-sec': delaySeconds,
      'tls-cert-file': certificate,
    } = flags;
    let isForced = false;
    const stateNow = (): number => {
      const isLate = delaySeconds >= 0 && performance.now() - startedMs >= delaySeconds * 1_000;
      return isForced || isLate ? notServing : serving;
    };
    const force =
      (isUnwell: boolean) =>
      (_request: unknown, _url: URL, response: Parameters<typeof respond>[0]): void => {
        log.print(`Mark as ${isUnwell ? 'unhealthy' : 'healthy'}`);
        isForced = isUnwell;
        respond(response, 200, goDuration(performance.now() - startedMs));
      };
    log.print(`Http server starting to listen on :${httpPort}`);
    const control = await serve(
      call.container,
      httpPort,
      route({ '/make-serving': force(false), '/make-not-serving': force(true) }),
    );
    const server: Http2Server =
      certificate === ''
        ? createServer()
        : createSecureServer(await identityOf(call, certificate, flags['tls-private-key-file']));
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      // A client that disconnects is not an error of the server.
      stream.on('error', () => {});
      if (headers[':path'] !== '/grpc.health.v1.Health/Check') return end(stream, unimplemented);
      log.print('Serving the Check request for health check');
      const parts: Buffer[] = [];
      stream.on('data', (part: Buffer) => {
        parts.push(part);
        if (parts.reduce((sum, { length }) => sum + length, 0) > messageBytesMax) stream.destroy();
      });
      stream.on('end', () =>
        serviceOf(Buffer.concat(parts)) === service ? end(stream, stateNow()) : end(stream, notFound),
      );
    });
    log.print(`gRPC server starting to listen on :${port}`);
    await call.container.listen(server, port);
    return serveUntilEnd(call, [control, server]);
  },
});

/** Returns field 1 of a HealthCheckRequest, which is a string. If it is absent, the service is ''. */
function serviceOf(message: Buffer): string {
  const body = message.subarray(headBytes);
  return body[0] === 0x0a ? body.subarray(2, 2 + (body[1] ?? 0)).toString('utf8') : '';
}

function end(stream: ServerHttp2Stream, outcome: number | { readonly code: number; readonly message: string }): void {
  const head = { ':status': 200, 'content-type': 'application/grpc' };
  if (typeof outcome !== 'number') {
    stream.respond({ ...head, 'grpc-status': outcome.code, 'grpc-message': outcome.message }, { endStream: true });
    return;
  }
  stream.respond(head, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
  stream.end(Buffer.from([0, 0, 0, 0, 2, 0x08, outcome]));
}
