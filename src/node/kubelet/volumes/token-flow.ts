/**
 * Requests a token of a pod's service account from the API server. The token is bound to the pod: it becomes invalid
 * when the pod is deleted.
 */

import type { ApiServerClient } from '../../../kubernetes/client/api-client.ts';
import { type Flow, sleep } from '../../../runtime/actor/flow.ts';
import type { TokenReply } from '../context/sync-pass.ts';
import type { TokenRequest } from '../context/volume-verdict.ts';

const accounts = { group: '', version: 'v1', resource: 'serviceaccounts' };
/** How many API servers are tried before the request fails. */
const attemptsMax = 5;

export function* requestToken(api: ApiServerClient, request: TokenRequest, retryMs: number): Flow<TokenReply> {
  const { namespace, account, pod, audience, expirationSeconds } = request;
  const body = {
    apiVersion: 'authentication.k8s.io/v1',
    kind: 'TokenRequest',
    spec: {
      ...(audience === '' ? {} : { audiences: [audience] }),
      expirationSeconds,
      boundObjectRef: { apiVersion: 'v1', kind: 'Pod', ...pod },
    },
  };
  const target = { resource: accounts, namespace, name: account, subresource: 'token' };
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const reply = yield* api.call({ ...target, verb: 'create', body });
    if (reply.type === 'refused') return { type: 'refused', message: reply.status.message ?? '' };
    if (reply.type === 'done') {
      const { spec, status } = reply.object as { spec?: { expirationSeconds?: number }; status?: { token?: string } };
      const lifetimeMs = (spec?.expirationSeconds ?? expirationSeconds) * 1000;
      return { type: 'issued', token: status?.token ?? '', lifetimeMs };
    }
    yield* sleep(retryMs);
  }
  return { type: 'unreachable' };
}
