/**
 * Sends HTTP requests to extension (aggregated) API servers. Request handlers are flows (generators) that do no I/O
 * themselves, so each request is queued as a command for the actor's `extensions` port. Failures are return values, so
 * that each caller can decide what they mean.
 */

import type {
  ExtensionFailure,
  ExtensionRequest,
  ExtensionResponse,
  ProxyRequest,
} from '../../../../kubernetes/ports/extensions-port.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { PortRequests } from '../../../../runtime/actor/port-requests.ts';

export class ExtensionClient {
  readonly #requests = new PortRequests<ExtensionRequest, ExtensionResponse | ExtensionFailure>('extensions');

  ask(order: ProxyRequest): Flow<ExtensionResponse | ExtensionFailure> {
    return this.#requests.ask((id) => ({ type: 'request', id, isStreamed: false, ...order }));
  }

  /** Sends several requests at once. Returns their responses in the order of the requests. */
  askAll(orders: readonly ProxyRequest[]): Flow<readonly (ExtensionResponse | ExtensionFailure)[]> {
    return this.#requests.askAll(
      orders.map((order) => (id: number) => ({ type: 'request', id, isStreamed: false, ...order }) as const),
    );
  }

  /** Returns the commands to the port from the flows of this turn. */
  takeCommands(): readonly Effect[] {
    return this.#requests.takeCommands();
  }

  /** Takes a response from the port. Returns the signal that its flow waits for. */
  take(event: ExtensionResponse | ExtensionFailure): string {
    return this.#requests.take(event);
  }
}
