/**
 * The pass-through `Wire` for the `proxy` subresource of pods and Services. A wire is the codec between a client
 * connection and a session with a container (see wire.ts). Unlike those of exec and port-forward, this one has no
 * framing: it carries the raw bytes of one TCP connection to one pod port, as session 0.
 */
import type { SessionEnd, Wire, WireEvent, WireWrite } from './wire.ts';

export class PortWire implements Wire {
  #writes: WireWrite[] = [];
  #end: SessionEnd | null = null;

  get isOver(): boolean {
    return this.#end !== null;
  }

  get failure(): string {
    if (this.#end === null) return '';
    if (this.#end.type === 'failed') return this.#end.message;
    return this.#end.exitCode === 0 ? '' : 'the connection was reset';
  }

  start(): readonly WireEvent[] {
    return [{ type: 'ready' }];
  }

  receive(bytes: Uint8Array): readonly WireEvent[] {
    return [{ type: 'input', session: 0, bytes, isEnd: false }];
  }

  output(session: number, _stream: 'stdout' | 'stderr', bytes: Uint8Array): void {
    this.#writes.push({ bytes, session });
  }

  finish(_session: number, end: SessionEnd): void {
    this.#end = end;
  }

  taken(): void {
    // The connection itself controls the flow.
  }

  takeWrites(): readonly WireWrite[] {
    return this.#writes.splice(0);
  }
}
