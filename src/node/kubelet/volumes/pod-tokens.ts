/**
 * The service account tokens of one pod: requested when a volume needs one, and renewed after 80 % of their lifetime.
 * Models kubernetes pkg/kubelet/token/token_manager.go.
 */

import type { MonotonicMs } from '../../../base/brand.ts';
import { nameOf, namespaceOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import type { TokenVerdict } from '../context/volume-verdict.ts';

/** Share of its lifetime after which a token is renewed, and the time after which it is renewed at the latest. */
const renewedShare = 0.8;
const keptMaxMs = 24 * 3_600_000;

interface CachedToken {
  /** Null until the first was issued. */
  token: string | null;
  renewAtMs: number;
  /** A request is under way. */
  isRequested: boolean;
  /** Why the last request failed; empty when it did not. */
  error: string;
  retryAtMs: number;
}

export class PodTokens {
  readonly #tokens = new Map<string, CachedToken>();
  readonly #retryMs: number;

  constructor(retryMs: number) {
    this.#retryMs = retryMs;
  }

  /**
   * Returns the token for an audience. Requests one if there is none or if it has to be renewed; `onChange` runs when
   * that request has been answered.
   */
  find(pod: Pod, audience: string, expirationSeconds: number, pass: SyncPass, onChange: () => void): TokenVerdict {
    const key = `${expirationSeconds}/${audience}`;
    const cached = this.#tokens.get(key) ?? { token: null, renewAtMs: 0, isRequested: false, error: '', retryAtMs: 0 };
    this.#tokens.set(key, cached);
    if (!cached.isRequested && pass.nowMs >= Math.max(cached.renewAtMs, cached.retryAtMs)) {
      this.#request(cached, pod, audience, expirationSeconds, pass, onChange);
    }
    if (!cached.isRequested) pass.wakeAt(Math.max(cached.renewAtMs, cached.retryAtMs));
    if (cached.token !== null) return { type: 'found', token: cached.token };
    return cached.error === '' ? { type: 'waiting' } : { type: 'missing', message: cached.error };
  }

  /** When the next token has to be renewed, or requested again; infinite while all requests are under way. */
  nextAtMs(): number {
    const times = [...this.#tokens.values()].map(({ isRequested, renewAtMs, retryAtMs }) =>
      isRequested ? Number.POSITIVE_INFINITY : Math.max(renewAtMs, retryAtMs),
    );
    return Math.min(Number.POSITIVE_INFINITY, ...times);
  }

  #request(
    cached: CachedToken,
    pod: Pod,
    audience: string,
    expirationSeconds: number,
    pass: SyncPass,
    onChange: () => void,
  ): void {
    cached.isRequested = true;
    const account = pod.spec.serviceAccountName ?? 'default';
    const request = {
      namespace: namespaceOf(pod),
      account,
      pod: { name: nameOf(pod), uid: pod.metadata.uid ?? '' },
      audience,
      expirationSeconds,
    };
    pass.requestToken(request, (reply, later) => {
      cached.isRequested = false;
      if (reply.type === 'issued') {
        cached.token = reply.token;
        cached.error = '';
        cached.renewAtMs = renewalOf(reply.lifetimeMs, later.nowMs);
      } else {
        const why = reply.type === 'refused' ? reply.message : 'the API server did not respond';
        cached.error = `failed to fetch token: ${why}`;
        cached.retryAtMs = later.nowMs + this.#retryMs;
      }
      onChange();
    });
  }
}

function renewalOf(lifetimeMs: number, nowMs: MonotonicMs): number {
  return nowMs + Math.min(keptMaxMs, lifetimeMs * renewedShare);
}
