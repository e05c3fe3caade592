/**
 * Makes an API server exit when it cannot reach the store, with the timing of a kubeadm cluster. There, kube-apiserver
 * gives up if it finds no etcd at startup, and the kubelet restarts a running one when eight probes of /livez, ten
 * seconds apart, have failed.
 */
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import { storeProbeMs, storeSilenceMs } from '../objects/limits.ts';
import type { StoreContact } from '../objects/storage/store-contact.ts';

const startTimeoutMs = 20_000;
/** Seven intervals of 10 s between eight probes, plus an average of 5 s from the outage to the first failed probe. */
const livenessTimeoutMs = 75_000;

export class Liveness {
  readonly #contact: StoreContact;
  /** Counts checks instead of reading the clock, so that a pause of the API server itself does not count. */
  #failedChecks = 0;

  constructor(contact: StoreContact) {
    this.#contact = contact;
  }

  /** Must be called every `storeProbeMs`. Returns the effects that end the API server, or none. */
  check(nowMs: MonotonicMs): readonly Effect[] {
    const { hasReplied } = this.#contact;
    this.#failedChecks = hasReplied && !this.#contact.isSilent(nowMs) ? 0 : this.#failedChecks + 1;
    const limitMs = hasReplied ? livenessTimeoutMs - storeSilenceMs : startTimeoutMs;
    if (this.#failedChecks * storeProbeMs < limitMs) return [];
    const message = hasReplied ? 'the liveness probe has failed, exiting' : 'no store at the start, exiting';
    return [{ type: 'log', level: 'warn', message }, { type: 'exit' }];
  }
}
