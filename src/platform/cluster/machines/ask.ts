/** Sends the HTTPS requests with which a machine joins a cluster, before it has any actors or an API client. */
import type { RequestOptions } from 'node:https';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { requestJson } from '../../system/json-request.ts';

export interface Reply<T> {
  readonly status: number;
  readonly object: T & { readonly message?: string };
  /** The address of this machine from which it has reached the cluster. */
  readonly ownAddress: string;
}

const timeoutMs = 10_000;

/** Sends `body` as JSON, or reads if there is none. Throws ClusterOptionsError if there is no response. */
export async function ask<T>(server: string, path: string, options: RequestOptions, body?: object): Promise<Reply<T>> {
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const { status, localAddress, json } = await requestJson(new URL(path, server), { ...options, signal }, body);
    return { status, object: (await json()) as Reply<T>['object'], ownAddress: localAddress };
  } catch (error) {
    const { name, message } = error as Error;
    const reason = name === 'TimeoutError' ? `no response within ${timeoutMs / 1_000} s` : message;
    throw new ClusterOptionsError(`the cluster at ${server} cannot be reached: ${reason}`);
  }
}
