/**
 * The threads of spawned actors are all linked with each other, and each has a copy of the directory. They get links
 * and routes over a port of their own, which they read before each turn. So a change applies as soon as it is posted,
 * and nobody waits for a thread that is paused or busy.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Directory } from '../../runtime/host/directory.ts';

export type MeshChange =
  | { readonly type: 'link'; readonly peer: string; readonly port: MessagePort }
  | { readonly type: 'routes'; readonly thread: string | null; readonly paths: readonly string[] };

/** The end on the main thread. */
export class Mesh {
  readonly #directory: Directory;
  readonly #ports = new Map<string, MessagePort>();

  /** `directory` is that of the main thread. */
  constructor(directory: Directory) {
    this.#directory = directory;
  }

  has(thread: string): boolean {
    return this.#ports.has(thread);
  }

  /** Links a new thread with all others. Returns the port for its `MeshMember`. */
  join(thread: string): MessagePort {
    const { port1: own, port2 } = new MessageChannel();
    for (const [peer, other] of this.#ports) {
      const link = new MessageChannel();
      own.postMessage({ type: 'link', peer, port: link.port1 } satisfies MeshChange, [link.port1]);
      other.postMessage({ type: 'link', peer: thread, port: link.port2 } satisfies MeshChange, [link.port2]);
    }
    for (const [peer, paths] of this.#directory.paths())
      own.postMessage({ type: 'routes', thread: peer, paths } satisfies MeshChange);
    this.#ports.set(thread, own);
    return port2;
  }

  leave(thread: string): void {
    this.#ports.get(thread)?.close();
    this.#ports.delete(thread);
  }

  /** See Directory.set. */
  setRoutes(thread: string | null, paths: readonly string[]): void {
    for (const port of this.#ports.values()) port.postMessage({ type: 'routes', thread, paths } satisfies MeshChange);
    this.#directory.set(thread, paths);
  }
}

/** The end on a thread of spawned actors. */
export class MeshMember {
  readonly #port: MessagePort;
  readonly #apply: (change: MeshChange) => void;

  constructor(port: MessagePort, apply: (change: MeshChange) => void) {
    this.#port = port;
    this.#apply = apply;
    port.on('message', apply);
  }

  /** Applies the changes that the event loop has not delivered yet. */
  catchUp(): void {
    for (let next = receiveMessageOnPort(this.#port); next !== undefined; next = receiveMessageOnPort(this.#port))
      this.#apply(next.message as MeshChange);
  }

  close(): void {
    this.#port.close();
  }
}
