// Replicas of a backup job exclude each other with a Lease object. Each takes the Lease with an optimistic update,
// works only while the Lease is valid, and then releases it.
// Bug: the release is a patch without a resourceVersion. If it arrives late, it releases the Lease of the next holder,
// and another backup starts while that holder is still working.
// Cause: the trace shows a takeover, then the release by the former holder, and then the second takeover.
import assert from 'node:assert/strict';

const durationMs = 1000;
const microTime = (ms) => new Date(ms).toISOString().replace('Z', '000Z');

export function backup(hasBug) {
  const workingUntilMs = new Map();
  async function run({ cluster, client, random }) {
    await cluster.sleep(random.integer(100, 300));
    const lease = await cluster.api.get('lease/backup');
    const startMs = Math.floor(cluster.nowMs());
    if (lease.spec.holderIdentity && startMs < Date.parse(lease.spec.renewTime) + durationMs) return;
    const spec = { holderIdentity: `replica-${client}`, leaseDurationSeconds: 1, renewTime: microTime(startMs) };
    const held = await cluster.api.update({ ...lease, spec }); // @take
    if (cluster.nowMs() < startMs + durationMs) {
      for (const [other, untilMs] of workingUntilMs)
        assert(untilMs <= cluster.nowMs(), `client-${client} and client-${other} both hold lease/backup`);
      workingUntilMs.set(client, startMs + durationMs);
      await cluster.sleep(500);
      workingUntilMs.delete(client);
    }
    const metadata = hasBug ? {} : { resourceVersion: held.metadata.resourceVersion };
    await cluster.api.patch('lease/backup', { metadata, spec: { holderIdentity: null } }); // @release
  }
  const lease = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', metadata: { name: 'backup' }, spec: {} };
  return {
    masters: 3,
    nodes: 0,
    controllers: [],
    scheduler: false,
    seconds: 5,
    setup: ({ api }) => api.create(lease),
    workloads: [{ run, clients: 3 }],
  };
}

export default backup(true);

// Each holder works for 850 ms, so the late release arrives early in the work of the next one.
export const faults = {
  steps: [
    { when: 'any client sends update leases/backup', times: 6, at: '50ms', pause: 'that member', for: '800ms' },
    { when: 'any client sends patch leases/backup', delay: 'that request', by: '550ms' },
  ],
};
export const symptom = /both hold/;
export const cause = [
  /(client-\d) and (client-\d) both hold[^]*\2 +>.*@take[^]*(?!\2)client-\d +>.*@release[^]*\1 +>.*@take/,
];
