/**
 * Makes a TCP server listen at a port, and can retry until another server of this process has released that port. The
 * load balancer needs this when it takes its port back from an API server's gateway.
 */
import type { Server } from 'node:net';
import { backoffMs } from '../../../base/backoff.ts';
import type { Listening } from './listening.ts';

const pauseMsMin = 1;
const pauseMsMax = 100;
/** The failure is reported after this number of retries, which take about two seconds. The retries go on. */
const quietRetries = 26;

export class WaitingPort {
  readonly #server: Server;
  readonly #host: string;
  #port: number;
  /** Null if a failure is final. */
  #retries: number | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isOpening = false;
  #isGivenUp = false;

  /** `listening` is called each time the server begins to listen. Port 0 means any free port, which is then kept. */
  constructor(
    server: Server,
    { host, port }: { readonly host: string; readonly port: number },
    listening: (event: Listening) => void,
    failed: (message: string) => void,
  ) {
    this.#server = server;
    this.#host = host;
    this.#port = port;
    server.on('listening', () => {
      const address = server.address();
      this.#isOpening = false;
      if (this.#isGivenUp || address === null || typeof address === 'string') return void server.close();
      this.#port = address.port;
      listening({ type: 'listening', host, port: address.port });
    });
    server.on('error', ({ message }) => {
      this.#isOpening = false;
      if (this.#retries === null || server.listening) return failed(message);
      if (this.#retries === quietRetries) failed(message);
      if (!this.#isGivenUp) this.#timer = setTimeout(this.#attempt, backoffMs(this.#retries++, pauseMsMin, pauseMsMax));
    });
  }

  /** Listens, unless the server does already. With `waits`, it retries until the port is free. */
  open(waits: boolean): void {
    this.#retries = waits ? 0 : null;
    this.#attempt();
  }

  giveUp(): void {
    this.#isGivenUp = true;
    clearTimeout(this.#timer);
  }

  readonly #attempt = (): void => {
    clearTimeout(this.#timer);
    if (this.#isGivenUp || this.#isOpening || this.#server.listening) return;
    this.#isOpening = true;
    this.#server.listen(this.#port, this.#host);
  };
}
