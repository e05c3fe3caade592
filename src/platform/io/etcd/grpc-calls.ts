/** Calls to the members of an etcd as Promises, for the program itself. Actors use the GrpcClient port instead. */
import type { GrpcClientEvent, GrpcCredentials } from '../../../runtime/ports/grpc-client-port.ts';
import { GrpcClient } from './grpc-client.ts';

export type CallOutcome = Exclude<GrpcClientEvent, { readonly type: 'received' }>;

export class GrpcCalls {
  readonly #client: GrpcClient;
  readonly #waiting = new Map<number, (outcome: CallOutcome) => void>();
  #lastCall = 0;

  constructor(credentials: GrpcCredentials) {
    this.#client = new GrpcClient(credentials, (event) => {
      // Only streams receive several messages.
      if (event.type === 'received') return;
      this.#waiting.get(event.call)?.(event);
      this.#waiting.delete(event.call);
    });
  }

  /** Resolves with the reply or the failure. Never rejects. */
  call(endpoint: string, method: string, bytes: Uint8Array, timeoutMs: number): Promise<CallOutcome> {
    this.#lastCall += 1;
    const call = this.#lastCall;
    return new Promise((resolve) => {
      this.#waiting.set(call, resolve);
      this.#client.handle({ type: 'call', call, endpoint, method, bytes, timeoutMs });
    });
  }

  close(): void {
    this.#client.close();
  }
}
