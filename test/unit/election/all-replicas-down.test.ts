import { expect, test } from 'vitest';
import { Candidate } from '../../../src/kubernetes/election/candidate.ts';
import { sendFailures } from '../../../src/runtime/actor/failure.ts';

test('a campaign pauses when it has found no replica, instead of trying again without end', () => {
  const candidate = new Candidate({ key: 'election/a', name: 'a', ttlSeconds: 2, nowMs: () => 0 });
  candidate.replicas.replace(['master-0/store', 'master-1/store']);
  const campaign = candidate.campaign();
  campaign.next();
  campaign.next({ type: 'reply', reply: { type: 'leaseGranted', id: 1, ttlSeconds: 2 } });
  const miss = () => campaign.next({ type: 'failed', failure: sendFailures.noSuchActor }).value.type;
  expect([miss(), miss()]).toEqual(['ask', 'sleep']);
});
