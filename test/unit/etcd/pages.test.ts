/** The health checks of etcd's API, for each state of a member. */
import { expect, test } from 'vitest';
import { failures } from '../../../src/store/etcd/failure.ts';
import { readPage } from '../../../src/store/etcd/pages.ts';
import type { StoreReply } from '../../../src/store/replica/store-request.ts';

const members = {
  healthy: { leader: 1, isFull: false, hasMajority: true },
  full: { leader: 1, isFull: true, hasMajority: true },
  'cut off': { leader: 1, isFull: false, hasMajority: false },
  leaderless: { leader: 0, isFull: false, hasMajority: false },
};

test.each([
  ['/health', 'healthy', 200, '{"health":"true","reason":""}'],
  ['/health', 'full', 503, '{"health":"false","reason":"ALARM NOSPACE"}'],
  ['/health?exclude=NOSPACE', 'full', 200, '"true"'],
  ['/health', 'cut off', 503, 'request timed out'],
  ['/health', 'leaderless', 503, 'RAFT NO LEADER'],
  ['/health?exclude=NOSPACE&serializable=true', 'leaderless', 200, '"true"'],
  ['/livez', 'leaderless', 200, 'ok'],
  ['/readyz', 'cut off', 503, 'linearizable_read failed'],
  ['/readyz', 'full', 200, 'ok'],
  ['/version', 'leaderless', 200, '"etcdcluster":"3.5.0"'],
  ['/nothing', 'healthy', 404, 'not found'],
] as const)('%s of a member that is %s has the status %i', (target, state, code, text) => {
  const { hasMajority, ...status } = members[state];
  let page = readPage('GET', target);
  while ('next' in page) {
    const { type } = page.request;
    page = page.next(type === 'status' || hasMajority ? ({ type, status } as StoreReply) : failures.timedOut);
  }
  expect(page).toMatchObject({ status: code, text: expect.stringContaining(text) });
});
