/**
 * Sends requests to extension API servers. Failures are return values, so that each caller can decide what they mean.
 */
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { PortQuestions } from '../../../../runtime/actor/port-questions.ts';
import type {
  ExtensionAnswer,
  ExtensionFailure,
  ExtensionRequest,
  ProxyRequest,
} from '../../../../runtime/ports/extensions-port.ts';

export class ExtensionClient {
  readonly #questions = new PortQuestions<ExtensionRequest, ExtensionAnswer | ExtensionFailure>('extensions');

  ask(order: ProxyRequest): Flow<ExtensionAnswer | ExtensionFailure> {
    return this.#questions.ask((id) => ({ type: 'request', id, isStreamed: false, ...order }));
  }

  /** Sends several requests at once. Returns their answers in the order of the requests. */
  askAll(orders: readonly ProxyRequest[]): Flow<readonly (ExtensionAnswer | ExtensionFailure)[]> {
    return this.#questions.askAll(
      orders.map((order) => (id: number) => ({ type: 'request', id, isStreamed: false, ...order }) as const),
    );
  }

  /** Returns the commands to the port from the flows of this turn. */
  takeCommands(): readonly Effect[] {
    return this.#questions.takeCommands();
  }

  /** Takes an answer from the port. Returns the signal that its flow waits for. */
  take(event: ExtensionAnswer | ExtensionFailure): string {
    return this.#questions.take(event);
  }
}
