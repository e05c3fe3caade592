/**
 * Decides when an API server without the store exits. kube-apiserver gives up if it finds no etcd at its start. Later,
 * the kubelet of a kubeadm master restarts it when eight probes of /livez, ten seconds apart, have failed.
 */
import type { MonotonicMs } from '../../../base/brand.ts';
import type { Effect } from '../../../runtime/actor/effect.ts';
import { storeProbeMs, storeSilenceMs } from '../objects/limits.ts';
import type { StoreContact } from '../objects/storage/store-contact.ts';

const startTimeoutMs = 20_000;
/** The first failed probe comes five seconds after the fault on average. */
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
