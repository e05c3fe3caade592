/**
 * Adapts HTTP/2 to the sockets of the simulated network. They have no native handle, so Node.js wraps each in another
 * socket for HTTP/2. This file makes that wrapper act like a real connection.
 */
import type { TLSSocket } from 'node:tls';
import type { InternalSocket } from '../../../../platform/nodejs/internals.ts';
import { StreamHandle } from './handles.ts';

/** The handle of such a wrapper, which passes its input to the session. */
interface WrapperHandle {
  readBuffer(bytes: Uint8Array): void;
  emitEOF(): void;
}

/** RFC 9113, 3.4 and 4.1. A frame begins with the length of its payload. */
const preface = { firstByte: 'P'.charCodeAt(0), bytes: 24 };
const header = { lengthBytes: 3, bytes: 9 };

/** Does nothing for any other socket. */
export function adaptWrapper(wrapper: InternalSocket, isOfPod: boolean): void {
  const { stream: socket, _handle: outer } = wrapper;
  if (socket === undefined || !(socket._handle instanceof StreamHandle) || outer === null || 'getpeername' in outer)
    return;
  // grpc-js lets an interval stand for a session without a reference. In a test, an interval lets no time pass.
  for (const name of ['getpeername', 'getsockname', 'setKeepAlive', ...(isOfPod ? ['ref', 'unref'] : [])])
    Reflect.set(
      outer,
      name,
      (...args: unknown[]) => socket._handle && Reflect.apply(Reflect.get(socket._handle, name), socket._handle, args),
    );
  const { encrypted, alpnProtocol, servername } = socket as unknown as TLSSocket;
  Object.assign(wrapper, { connecting: socket.connecting }, encrypted && { encrypted, alpnProtocol, servername });
  if (socket.connecting) socket.once('connect', () => Object.assign(wrapper, { connecting: false }).emit('connect'));
  readFrameByFrame(wrapper, outer as WrapperHandle);
}

/** Node.js runs ticks and microtasks after each frame. Code that awaits a response relies on it to see the body. */
function readFrameByFrame(wrapper: InternalSocket, handle: WrapperHandle): void {
  const { readBuffer, emitEOF } = handle;
  const cut = frameCutter();
  /** Null stands for the end. The first one has been read. */
  const queue: (Uint8Array | null)[] = [];
  const read = (): void => {
    const [bytes] = queue;
    if (bytes === undefined || wrapper._handle !== handle) return;
    queueMicrotask(() =>
      process.nextTick(() => {
        queue.shift();
        read();
      }),
    );
    if (bytes === null) emitEOF.call(handle);
    else readBuffer.call(handle, bytes);
  };
  const add = (parts: readonly (Uint8Array | null)[]): void => {
    if (queue.push(...parts) === parts.length) read();
  };
  handle.readBuffer = (bytes): void => add(cut(bytes));
  handle.emitEOF = (): void => add([null]);
}

/** Returns a function that cuts each chunk of a connection at the ends of frames. */
function frameCutter(): (chunk: Uint8Array) => readonly Uint8Array[] {
  const length: number[] = [];
  let leftBytes: number | undefined;
  return (chunk) => {
    const parts = [];
    let start = 0;
    leftBytes ??= chunk[0] === preface.firstByte ? preface.bytes : 0;
    for (let at = 0; at < chunk.length;) {
      if (leftBytes === 0) {
        length.push(chunk[at++] as number);
        if (length.length < header.lengthBytes) continue;
        leftBytes = length.splice(0).reduce((high, low) => high * 256 + low) + header.bytes - header.lengthBytes;
      }
      const count = Math.min(leftBytes, chunk.length - at);
      at += count;
      leftBytes -= count;
      if (leftBytes > 0) break;
      parts.push(chunk.subarray(start, at));
      start = at;
    }
    return start < chunk.length ? [...parts, chunk.subarray(start)] : parts;
  };
}
