/** The NameServer port of a simulation. No name outside of the cluster exists. */

import {
  type NameAnswer,
  type NameServerCommand,
  type NameServerEvent,
  type Question,
  serverFailure,
} from '../../kubernetes/ports/name-server-port.ts';
import type { OpenPort } from '../../runtime/actor/port.ts';

export class SimulatedNameServer {
  readonly #waiting = new Map<number, (answer: NameAnswer) => void>();
  #emit: (event: NameServerEvent) => void = () => {};
  #lastQuery = 0;

  readonly resolve = (question: Question, reply: (answer: NameAnswer) => void): void => {
    this.#lastQuery += 1;
    this.#waiting.set(this.#lastQuery, reply);
    this.#emit({ type: 'asked', query: this.#lastQuery, question });
  };

  readonly open: OpenPort<NameServerEvent> = (emit) => {
    this.#emit = emit;
    const handle = (command: NameServerCommand): void => {
      if (command.type === 'listen') return emit({ ...command, type: 'listening' });
      this.#waiting.get(command.query)?.(
        command.type === 'answer' ? command.answer : { ...serverFailure, code: 'NXDOMAIN' },
      );
      this.#waiting.delete(command.query);
    };
    return { handle, close: () => this.#waiting.clear() };
  };
}
