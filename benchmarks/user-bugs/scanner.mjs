// Stations share a scanner that cannot check a fence. The owner keeps a key alive with a lease, and scans only while
// its last renewal is recent enough to prove that the lease is still valid.
// Bug: the owner counts from the reply to the renewal instead of from the request. If the reply arrives after the
// lease has expired, it scans although another station has taken over.
// Cause: the trace shows the former owner's renewal, the expiry of the lease, and the takeover.
import assert from 'node:assert/strict';
import { isAbsent, putKey } from 'threemaster';

const owner = 'scanner/owner';
const ttlSeconds = 1;
/** Half of the TTL, which leaves a margin for clock drift. */
const trustedMs = 500;

export function scanner(hasBug) {
  let newestClaim = 0;
  function scan(client, claim) {
    assert(claim >= newestClaim, `client-${client} scans although ${owner} has changed`);
    newestClaim = claim;
  }
  async function operate({ cluster, client, signal }) {
    const lease = await cluster.store.grantLease(ttlSeconds);
    const success = [putKey(owner, `station-${client}`, { lease })];
    const request = { compares: [isAbsent(owner)], success, failure: [] };
    const { succeeded, revision } = await cluster.store.transaction(request); // @claim
    if (!succeeded) {
      await cluster.store.revokeLease(lease);
      await cluster.sleep(250);
      return;
    }
    while (!signal.aborted) {
      const sentMs = cluster.nowMs();
      await cluster.store.keepLease(lease); // @renew
      const validUntilMs = (hasBug ? cluster.nowMs() : sentMs) + trustedMs;
      for (let page = 0; page < 2 && cluster.nowMs() < validUntilMs; page += 1) {
        scan(client, revision);
        await cluster.sleep(100);
      }
    }
  }
  const workloads = [{ run: operate, clients: 2 }];
  return { masters: 3, nodes: 0, controllers: [], scheduler: false, seconds: 5, workloads };
}

export default scanner(true);

export const faults = {
  steps: [{ when: 'any client sends renew lease', skip: 2, pause: 'that member', for: '2500ms' }],
};
export const symptom = /scans although/;
export const cause = [
  /(client-\d) scans[^]*\1 +>.*@renew[^]*expire/,
  /(client-\d) scans[^]*\1 +>.*@renew[^]*\b(\d+) +\S+ s +(?!\1)client-\d +>.*@claim[^]*reply to \2: written/,
];
