/** Requests of a machine that does not belong to the cluster yet. */
import { type RequestOptions, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';

export interface Reply<T> {
  readonly status: number;
  readonly object: T & { readonly message?: string };
  /** The address of this machine from which it has reached the cluster. */
  readonly ownAddress: string;
}

const timeoutMs = 10_000;

/** Sends `body` as JSON, or reads if there is none. Throws ClusterOptionsError if there is no response. */
export function ask<T>(server: string, path: string, options: RequestOptions, body?: object): Promise<Reply<T>> {
  return new Promise((resolve, reject) => {
    const failed = ({ message }: Error): void =>
      reject(new ClusterOptionsError(`the cluster at ${server} cannot be reached: ${message}`));
    const method = body === undefined ? 'GET' : 'POST';
    const headers = { ...options.headers, 'content-type': 'application/json' };
    const all = { ...options, method, headers, timeout: timeoutMs, agent: false };
    const sent = request(new URL(path, server), all, (response) => {
      const ownAddress = response.socket.localAddress ?? '';
      text(response)
        .then((reply) =>
          resolve({ status: response.statusCode ?? 0, object: JSON.parse(reply) as Reply<T>['object'], ownAddress }),
        )
        .catch(failed);
    });
    sent.on('timeout', () => sent.destroy(new Error(`no response within ${timeoutMs / 1_000} s`)));
    sent.on('error', failed);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
  });
}
