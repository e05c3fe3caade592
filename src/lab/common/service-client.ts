/**
 * A client program on a node of a simulated cluster that sends HTTP requests to Services. The proxy of the node chooses
 * the endpoint, as for real programs. The request goes through a session with the kubelet of the pod. If an endpoint
 * refuses, the next one is tried.
 *
 *   const client = new ServiceClient(cluster, 'node-0');
 *   const outcome = await client.get('default/web', 80);
 *   // { type: 'replied', pod: 'web-...', text: 'simulated container ...' }
 */

import { concatBytes, utf8, utf8Text } from '../../base/bytes.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { kubeletOf } from '../../kubernetes/protocol/kubelet.ts';
import {
  type ChosenEndpoint,
  type ConnectionChoice,
  type ConnectionRequest,
  proxyOf,
} from '../../kubernetes/protocol/proxy.ts';
import type { SessionInput, SessionRequest } from '../../kubernetes/protocol/session.ts';

export type Outcome =
  | { readonly type: 'replied'; readonly pod: string; readonly text: string }
  /** The request certainly did not reach a pod. */
  | { readonly type: 'refused'; readonly message: string }
  /** An endpoint accepted the connection, but did not respond. */
  | { readonly type: 'lost'; readonly pod: string; readonly message: string };

const timeoutMs = 5_000;
const request = utf8('GET / HTTP/1.1\r\nHost: service\r\nConnection: close\r\n\r\n');

export class ServiceClient {
  readonly #cluster: Cluster;
  readonly #node: string;
  #sessions = 0;

  constructor(cluster: Cluster, node: string) {
    this.#cluster = cluster;
    this.#node = node;
  }

  /** Chooses an endpoint like the proxy does for a connection. `to` is `namespace/name` or an address. */
  async choose(to: string, port: number | string, client = '10.244.0.99'): Promise<ConnectionChoice> {
    const body: ConnectionRequest = { to, port, protocol: 'tcp', client };
    const { actors, clock } = this.#cluster.inspection;
    const asked = { type: 'connect', request: body } as const;
    // Virtual time passes only while something is awaited with `drive`.
    const outcome = await clock.drive(actors.ask(proxyOf(this.#node), asked, timeoutMs));
    return outcome.type === 'reply' ? outcome.reply : { type: 'refused', message: outcome.failure.code };
  }

  /** Sends one request over a new connection. Never rejects. */
  async get(to: string, port: number | string): Promise<Outcome> {
    const choice = await this.choose(to, port);
    if (choice.type === 'refused') return choice;
    let last: Outcome = { type: 'refused', message: 'no endpoint' };
    for (const endpoint of choice.endpoints) {
      last = await this.#cluster.inspection.clock.drive(this.#connect(endpoint));
      if (last.type !== 'refused') return last;
    }
    return last;
  }

  #connect({ port, nodeName, pod }: ChosenEndpoint): Promise<Outcome> {
    if (pod === null) return Promise.resolve({ type: 'refused', message: 'the endpoint is not a pod' });
    const { actors } = this.#cluster.inspection;
    this.#sessions += 1;
    const sessionId = `${this.#node}-client-${this.#sessions}`;
    const kubelet = kubeletOf(nodeName);
    const { namespace, name, uid } = pod;
    const opened: SessionRequest = { sessionId, namespace, pod: name, uid, target: { type: 'connect', port } };
    const parts: Uint8Array[] = [];
    let isTaken = false;
    return new Promise((resolve) => {
      const end = (message: string): void => {
        const text = utf8Text(concatBytes(parts));
        if (text.startsWith('HTTP/1.1 200'))
          resolve({ type: 'replied', pod: name, text: text.split('\r\n\r\n')[1] ?? '' });
        else resolve(isTaken ? { type: 'lost', pod: name, message } : { type: 'refused', message });
      };
      actors.stream(kubelet, { type: 'session', request: opened }).subscribe({
        next: (item) => {
          if (item.type === 'stdout') parts.push(item.bytes.slice());
          // A kubelet accepts the session before it connects to the pod.
          if (item.type === 'failed' && item.message.endsWith('connection refused')) isTaken = false;
          if (item.type === 'refused' || item.type === 'failed') end(item.message);
          if (item.type !== 'accepted') return;
          isTaken = true;
          const input: SessionInput = { sessionId, bytes: request, isEnd: true };
          void actors.ask(kubelet, { type: 'sendInput', request: input }, timeoutMs);
        },
        error: (error: Error) => end(error.message),
        complete: () => end('the connection was closed'),
      });
    });
  }
}
