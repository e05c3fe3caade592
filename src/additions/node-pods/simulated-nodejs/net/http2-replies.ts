/**
 * Makes the responses of an HTTP/2 server deterministic for the program of a pod in a simulation. Node.js would read
 * the real clock and the real files of the machine for them.
 */
import type fs from 'node:fs';
import type { OutgoingHttpHeaders, ServerHttp2Stream, ServerStreamFileResponseOptionsWithError } from 'node:http2';
import { promisify } from 'node:util';
import { currentSimulation } from '../../../../platform/nodejs/scopes/scope.ts';
import type { Callback } from '../../../../platform/nodejs/scopes/timer-functions.ts';
import { noDescriptor, nowhere } from '../files/fs-checks.ts';

type Options = ServerStreamFileResponseOptionsWithError;

interface Reply {
  readonly stream: ServerHttp2Stream;
  readonly headers: OutgoingHttpHeaders;
  readonly options: Options;
}

/** NGHTTP2_INTERNAL_ERROR */
const internalError = 2;

export function adaptReplies(stream: ServerHttp2Stream): void {
  const { respond, respondWithFD, respondWithFile, pushStream } = stream;
  stream.respond = (
    headers: unknown,
    options: { readonly sendDate?: boolean; readonly endStream?: boolean } = {},
  ): void => respond.call(stream, (options?.sendDate === false ? headers : dated(headers)) as never, options as never);
  stream.pushStream = (...args: unknown[]): void => {
    const done = args.pop() as Callback;
    const adapting = (error: unknown, pushed?: ServerHttp2Stream, ...rest: unknown[]): unknown => {
      if (pushed !== undefined) adaptReplies(pushed);
      return done(error, pushed, ...rest);
    };
    Reflect.apply(pushStream, stream, [...args, typeof done === 'function' ? adapting : done]);
  };
  stream.respondWithFD = (file, headers, options = {}): void => {
    const fd: unknown = typeof file === 'number' ? file : (file?.fd ?? file);
    const reply = { stream, headers: { ...headers }, options };
    if (typeof fd !== 'number' || isInvalid(reply))
      return respondWithFD.call(stream, typeof fd === 'number' ? noDescriptor : file, headers, options);
    sendDescriptor(fd, reply).catch((error) => stream.destroy(error));
  };
  stream.respondWithFile = (path, headers, options = {}): void => {
    const reply = { stream, headers: { ...headers }, options };
    if (isInvalid(reply)) return respondWithFile.call(stream, nowhere, headers, options);
    sendFile(path, reply).catch((error) => process.nextTick(options.onError ?? stream.destroy.bind(stream), error));
  };
}

function dated(headers: unknown = {}): unknown {
  const date = new Date().toUTCString();
  if (typeof headers !== 'object' || headers === null) return headers;
  const names = Array.isArray(headers) ? headers.filter((_, index) => index % 2 === 0) : Object.keys(headers);
  if (names.some((name) => /^date$/i.test(name))) return headers;
  return Array.isArray(headers) ? Object.assign([], headers, [...headers, 'date', date]) : { ...headers, date };
}

/** Node.js throws its own error for these, before it opens a file. */
function isInvalid({ stream, headers, options }: Reply): boolean {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) return true;
  const { offset = 0, length = 0, statCheck = isInvalid } = options;
  if (typeof offset !== 'number' || typeof length !== 'number' || typeof statCheck !== 'function') return true;
  const hasNoBody = [204, 205, 304].includes(Number(headers[':status'])) || Reflect.get(stream, 'headRequest');
  return hasNoBody || stream.destroyed || stream.closed || stream.headersSent;
}

function ownFiles(): typeof fs {
  return currentSimulation()?.process?.builtIn('node:fs') as typeof fs;
}

async function sendDescriptor(fd: number, reply: Reply): Promise<void> {
  const { statCheck, offset = 0, length = -1 } = reply.options;
  const range = { offset, length };
  if (statCheck === undefined || mayRespond(reply, await promisify(ownFiles().fstat)(fd), range))
    await send(fd, reply, range);
}

async function sendFile(path: string, reply: Reply): Promise<void> {
  const { offset = 0, length = -1 } = reply.options;
  const file = await ownFiles().promises.open(path);
  try {
    const stats = await file.stat();
    if (stats.isDirectory())
      throw Object.assign(new Error('Directories cannot be sent'), { code: 'ERR_HTTP2_SEND_FILE' });
    if (!mayRespond(reply, stats)) return;
    const range = { offset, length: Math.min(stats.size - offset, length < 0 ? Infinity : length) };
    reply.headers['content-length'] = range.length;
    await send(file.fd, reply, range).catch((error) => reply.stream.destroy(error));
  } finally {
    await file.close();
  }
}

/** `statCheck` can change the headers and the range, or respond itself. */
function mayRespond({ stream, headers, options }: Reply, stats: fs.Stats, range?: object): boolean {
  if (stream.destroyed || stream.closed) return false;
  return (
    (options.statCheck as Callback | undefined)?.call(stream, stats, headers, range) !== false && !stream.headersSent
  );
}

async function send(
  fd: number,
  { stream, headers, options }: Reply,
  range: Record<'offset' | 'length', number>,
): Promise<void> {
  const read = promisify(ownFiles().read);
  const end = range.length < 0 ? Infinity : range.offset + range.length;
  stream.respond(headers, { waitForTrailers: options.waitForTrailers === true });
  for (let at = range.offset; at < end && stream.writable;) {
    const buffer = Buffer.alloc(Math.min(65_536, end - at));
    const count = await read(fd, buffer, 0, buffer.length, at).then(
      ({ bytesRead }) => bytesRead,
      () => null,
    );
    if (count === null) return stream.close(internalError);
    if (count === 0 || !stream.writable) break;
    at += count;
    await new Promise((resolve) => stream.write(buffer.subarray(0, count), resolve));
  }
  stream.end();
}
