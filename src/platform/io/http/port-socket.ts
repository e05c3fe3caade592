/**
 * A stream for the HTTP client of Node.js that represents a connection to the port of a pod. Its bytes travel as
 * messages between actors. Each piece that the client writes becomes an event for the gateway actor, as far as that has
 * granted credit. Data from the port is read as fast as the client takes it.
 */
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import type { ListenerEvent } from '../../../kubernetes/ports/listener-port.ts';

export class PortSocket extends Duplex {
  readonly #exchange: number;
  readonly #emit: (event: ListenerEvent) => void;
  #credit = 0;
  #held: (() => void) | null = null;
  /** Received pieces that are not acknowledged yet, because they have not been read. */
  #unreported = 0;

  constructor(exchange: number, emit: (event: ListenerEvent) => void) {
    super();
    this.#exchange = exchange;
    this.#emit = emit;
    // A stream needs an error listener when it is destroyed with an error, even if no request uses it yet.
    this.on('error', () => {});
  }

  /**
   * Returns the stream for HTTP, with TLS if `isSecure` is set. Certificates are not verified, because the certificate
   * of a pod proves nothing.
   */
  connection(isSecure: boolean): Duplex {
    return isSecure ? connect({ socket: this, rejectUnauthorized: false }) : this;
  }

  /** Allows this number of additional pieces to be written. */
  allow(pieces: number): void {
    this.#credit += pieces;
    const held = this.#held;
    this.#held = null;
    held?.();
  }

  /** Called with the bytes from the port. */
  arrived(bytes: Uint8Array): void {
    if (this.destroyed) return;
    if (this.push(bytes)) this.#written();
    else this.#unreported += 1;
  }

  /** Called at the end of the data. With `failure`, the connection was interrupted. */
  conclude(failure: string): void {
    if (failure === '') this.push(null);
    else this.destroy(new Error(failure));
  }

  override _read(): void {
    for (; this.#unreported > 0; this.#unreported -= 1) this.#written();
  }

  override _write(bytes: Buffer, _encoding: BufferEncoding, done: () => void): void {
    const pass = (): void => {
      if (this.#credit === 0) {
        this.#held = pass;
        return;
      }
      this.#credit -= 1;
      this.#emit({ type: 'received', exchange: this.#exchange, bytes });
      done();
    };
    pass();
  }

  #written(): void {
    this.#emit({ type: 'written', exchange: this.#exchange });
  }
}
