/**
 * The mesh connects the threads that run spawned actors, which are the actors of users. These threads are all linked
 * with each other, and each has a copy of the directory, which maps actor paths to threads. The main thread posts
 * links, routes and actor commands to a separate port for each thread, which reads it before it processes any actor
 * messages. So a change is in force as soon as it is posted, and nobody waits for a thread that is paused or busy.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { ActorSpec } from '../../runtime/host/cell.ts';
import type { Directory, Placement } from '../../runtime/host/delivery/directory.ts';
import type { PlacementChannel } from './placement-channel.ts';
import { ScriptReceiver, ScriptSender } from './sent-scripts.ts';

export type ActorCommand =
  | { readonly type: 'start'; readonly spec: ActorSpec }
  | { readonly type: 'reconfigure'; readonly path: string; readonly args: unknown }
  | { readonly type: 'expect' | 'stop' | 'kill' | 'suspend' | 'resume'; readonly path: string };

export type MeshChange =
  | { readonly type: 'link'; readonly peer: string; readonly port: MessagePort }
  | { readonly type: 'unlink'; readonly peer: string }
  | { readonly type: 'placements'; readonly known: readonly (readonly [path: string, placement: Placement])[] }
  | { readonly type: 'drain'; readonly paused: readonly string[] }
  | { readonly type: 'routes'; readonly thread: string | null; readonly paths: readonly string[] }
  | { readonly type: 'supervised'; readonly threads: readonly string[] }
  | { readonly type: 'unsupervised'; readonly thread: string }
  | ActorCommand;

export interface MeshEnd {
  readonly port: MessagePort;
  /** One cell that counts the posted changes, because reading it costs less than asking the port. */
  readonly posted: Int32Array;
}

/** The end on the main thread. */
export class Mesh {
  readonly #directory: Directory;
  readonly #placements: PlacementChannel;
  readonly #members = new Map<string, MeshEnd & { readonly scripts: ScriptSender }>();

  /** Both arguments are those of the main thread. */
  constructor(directory: Directory, placements: PlacementChannel) {
    this.#placements = placements;
    this.#directory = directory;
  }

  has(thread: string): boolean {
    return this.#members.has(thread);
  }

  /** Links a new thread, which must follow the placements, with all others. Returns the end for its `MeshMember`. */
  join(thread: string, expected: readonly string[] = []): MeshEnd {
    const { port1, port2 } = new MessageChannel();
    const own = { port: port1, posted: new Int32Array(new SharedArrayBuffer(4)), scripts: new ScriptSender() };
    this.#placements.catchUp();
    post(own, { type: 'placements', known: this.#directory.placements() });
    for (const path of expected) post(own, { type: 'expect', path });
    for (const [peer, other] of this.#members) {
      const link = new MessageChannel();
      post(own, { type: 'link', peer, port: link.port1 });
      post(other, { type: 'link', peer: thread, port: link.port2 });
      post(other, { type: 'supervised', threads: [thread] });
    }
    post(own, { type: 'supervised', threads: [...this.#directory.supervised.add(thread)] });
    for (const [peer, paths] of this.#directory.paths()) post(own, { type: 'routes', thread: peer, paths });
    this.#members.set(thread, own);
    return { port: port2, posted: own.posted };
  }

  /** Must be called when a thread has ended, and before it starts again. */
  leave(thread: string): void {
    this.#close(thread);
    this.#placements.catchUp();
    for (const [path, change] of this.#directory.withdrawalsFor(thread)) this.#placements.place(path, change);
  }

  /** Must be called before a thread is killed. Returns false if it was not supervised. */
  endSupervision(thread: string): boolean {
    if (!this.#directory.supervised.delete(thread)) return false;
    for (const member of this.#members.values()) post(member, { type: 'unsupervised', thread });
    return true;
  }

  /** Disconnects a thread from all others. Returns false and does nothing if child actors are still placed on it. */
  unlink(thread: string): boolean {
    this.#placements.catchUp();
    if (this.#directory.hasChildrenOn(thread)) return false;
    this.endSupervision(thread);
    this.#close(thread);
    for (const member of this.#members.values()) post(member, { type: 'unlink', peer: thread });
    return true;
  }

  command(thread: string, command: ActorCommand | Extract<MeshChange, { type: 'drain' }>): void {
    const member = this.#members.get(thread);
    if (member !== undefined) post(member, withArgs(command, member.scripts));
  }

  /** Routes these actor paths to `thread` in all directories. Null removes the routes. */
  setRoutes(thread: string | null, paths: readonly string[]): void {
    for (const member of this.#members.values()) post(member, { type: 'routes', thread, paths });
    this.#directory.set(thread, paths);
  }

  #close(thread: string): void {
    this.#members.get(thread)?.port.close();
    this.#members.delete(thread);
  }
}

/** The end on a thread of spawned actors. */
export class MeshMember {
  readonly #end: MeshEnd;
  readonly #apply: (change: MeshChange) => void;
  readonly #scripts = new ScriptReceiver();
  #received = 0;

  constructor(end: MeshEnd, apply: (change: MeshChange) => void) {
    this.#end = end;
    this.#apply = apply;
    end.port.on('message', (change: MeshChange) => this.#take(change));
  }

  /** Applies the changes that the event loop has not delivered yet. */
  catchUp(): void {
    const { port, posted } = this.#end;
    for (let left = (Atomics.load(posted, 0) - this.#received) | 0; left > 0; left -= 1) {
      const next = receiveMessageOnPort(port);
      if (next !== undefined) this.#take(next.message as MeshChange);
    }
  }

  close(): void {
    this.#end.port.close();
  }

  #take(change: MeshChange): void {
    this.#received += 1;
    this.#apply(withArgs(change, this.#scripts));
  }
}

function post({ port, posted }: MeshEnd, change: MeshChange): void {
  port.postMessage(change, change.type === 'link' ? [change.port] : []);
  Atomics.add(posted, 0, 1);
}

function withArgs(change: MeshChange, { convert }: ScriptSender | ScriptReceiver): MeshChange {
  if (change.type === 'start') return { type: 'start', spec: { ...change.spec, args: convert(change.spec.args) } };
  return change.type === 'reconfigure' ? { ...change, args: convert(change.args) } : change;
}
