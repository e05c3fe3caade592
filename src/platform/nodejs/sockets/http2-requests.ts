/** Reports the requests of HTTP/2 clients. Node.js 20 has no diagnostics channel for them. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { PassThrough } from 'node:stream';
import { type Restore, replace } from '../patch.ts';
import { unscoped } from '../scopes/scope.ts';

let prototype: ClientHttp2Session | undefined;

/** Calls `onRequest` in the scope of each request's sender, until the result is called. */
export function followHttp2Requests(onRequest: (stream: ClientHttp2Stream) => void): Restore {
  prototype ??= unscoped(sessionPrototype);
  const { request } = prototype;
  return replace(prototype, 'request', function (this: ClientHttp2Session, ...args) {
    const stream = request.apply(this, args);
    onRequest(stream);
    return stream;
  });
}

/** The class is not exported. A session whose socket is still connecting has no native part. */
function sessionPrototype(): ClientHttp2Session {
  const createConnection = (): PassThrough => Object.assign(new PassThrough(), { connecting: true });
  const session = connect('http://localhost', { createConnection });
  session.on('error', () => {}).destroy();
  return Object.getPrototypeOf(session);
}
