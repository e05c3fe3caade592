/**
 * The pipes and standard streams of a real server that runs in lockstep; see lockstep-process.ts. They exist only in
 * this process, which serves the server's reads and writes.
 */
import { ByteQueue } from './byte-queue.ts';
import { type Answer, done, errno, events, type Resource } from './calls.ts';

/** As in Linux. */
const pipeBytesMax = 65_536;

/** Returns the end to read, and the end to write. */
export function pipeEnds(touch: (resource: Resource) => void): readonly [Resource, Resource] {
  const queue = new ByteQueue();
  const isOpen = { reader: true, writer: true };
  const reader: Resource = {
    events: () => (queue.length > 0 ? events.readable : 0) | (isOpen.writer ? 0 : events.hangUp),
    handle({ name, b }) {
      if (name !== 'read') return -errno.EBADF;
      touch(writer);
      return queue.length === 0 && isOpen.writer ? -errno.EAGAIN : queue.take(b);
    },
    close() {
      isOpen.reader = false;
      touch(writer);
    },
  };
  const writer: Resource = {
    events: () => (queue.length < pipeBytesMax ? events.writable : 0) | (isOpen.reader ? 0 : events.error),
    handle({ name, bytes }) {
      if (name !== 'write' || !isOpen.reader) return name === 'write' ? -errno.EPIPE : -errno.EBADF;
      queue.add(bytes);
      touch(reader);
      return bytes.length;
    },
    close() {
      isOpen.writer = false;
      touch(reader);
    },
  };
  return [reader, writer];
}

/** Asks for input only when the program reads, because the next command of a shell can want it. */
export function standardInput(next: () => Promise<Uint8Array | null>): Resource {
  const queue = new ByteQueue();
  const read = async (lengthMax: number): Promise<Answer> => {
    for (let bytes: Uint8Array | null; queue.length === 0 && (bytes = await next()) !== null;) queue.add(bytes);
    return queue.take(lengthMax);
  };
  return {
    events: () => events.readable,
    handle: ({ name, b }) => (name === 'read' ? read(b) : -errno.EBADF),
    close() {},
  };
}

export function standardOutput(write: (bytes: Buffer) => void): Resource {
  return {
    events: () => events.writable,
    handle: ({ name, bytes }) => (name === 'send' ? done(write(bytes)) : -errno.EINVAL),
    close() {},
  };
}
