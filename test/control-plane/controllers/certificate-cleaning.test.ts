/** The time at which CertificateSigningRequests are deleted. */
import { expect, test } from 'vitest';
import { certificateCleaningController } from '../../../src/control-plane/controllers/certificatecleaning/controller.ts';

const hourMs = 60 * 60 * 1_000;
const madeMs = Date.parse('2026-01-01T00:00:00Z');
const at = (ms) => new Date(ms).toISOString().replace('.000', '');

test.each([
  ['is decided', [{ type: 'Approved', lastUpdateTime: at(madeMs + hourMs) }], 2 * hourMs],
  ['is denied', [{ type: 'Denied', lastUpdateTime: at(madeMs) }], hourMs],
  ['waits', [], 24 * hourMs],
])('a CSR that %s', (_, conditions, lifeMs) => {
  const metadata = { name: 'a', uid: 'u', creationTimestamp: at(madeMs) };
  const request = { metadata, spec: { request: '', signerName: '' }, status: { conditions } };
  const planAt = (wallMs) => certificateCleaningController.reconcile(request, { wallMs });
  expect(planAt(madeMs + lifeMs - 1)).toEqual({ groups: [], requeueAfterMs: 1 });
  expect(planAt(madeMs + lifeMs).groups).toMatchObject([[{ verb: 'delete', name: 'a' }]]);
});
