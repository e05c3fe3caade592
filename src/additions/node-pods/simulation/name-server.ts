/**
 * Implements the NameServer port (the I/O interface through which an actor serves DNS to pods) in a simulation. No name
 * outside of the cluster exists there.
 */

import {
  type NameAnswer,
  type NameServerCommand,
  type NameServerEvent,
  type Question,
  serverFailure,
} from '../../../kubernetes/ports/name-server-port.ts';
import type { OpenPort } from '../../../runtime/actor/port.ts';
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';

/** A name such as `shop.staging` or `db-0.db` also gets here, while its Service or its pod does not exist. */
const publicName =
  /\.(?:com|net|org|edu|gov|info|biz|app|dev|cloud|tech|xyz|services|internal|example|invalid|[a-z]{2})$/;
const podName = /^[^.]+-\d+\.[^.]+$/;

export class SimulatedNameServer {
  readonly #waiting = new Map<number, (answer: NameAnswer) => void>();
  #emit: (event: NameServerEvent) => void = () => {};
  #lastQuery = 0;
  readonly #onLeak: (leak: Leak) => void;

  constructor(onLeak: (leak: Leak) => void) {
    this.#onLeak = onLeak;
  }

  readonly resolve = (question: Question, reply: (answer: NameAnswer) => void): void => {
    this.#lastQuery += 1;
    this.#waiting.set(this.#lastQuery, reply);
    this.#emit({ type: 'asked', query: this.#lastQuery, question });
  };

  readonly open: OpenPort<NameServerEvent> = (emit) => {
    this.#emit = emit;
    const handle = (command: NameServerCommand): void => {
      if (command.type === 'listen') return emit({ ...command, type: 'listening' });
      if (command.type === 'forward') this.#report(command.question.name.toLowerCase());
      this.#waiting.get(command.query)?.(
        command.type === 'answer' ? command.answer : { ...serverFailure, code: 'NXDOMAIN' },
      );
      this.#waiting.delete(command.query);
    };
    return { handle, close: () => this.#waiting.clear() };
  };

  #report(name: string): void {
    if (!publicName.test(name) || podName.test(name)) return;
    const standIn = `run a stand-in behind a Service with a fixed clusterIP, and add hostAliases: [{ ip: CLUSTER_IP, hostnames: ['${name}'] }] to the pod that calls it`;
    const text = `the code looks up ${name}, but a simulation has no names outside of the cluster: ${standIn}`;
    this.#onLeak({ type: 'notice', name: `a lookup of ${name}`, caller: name, text });
  }
}
