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
  ['/readyz?verbose', 'healthy', 200, '[+]linearizable_read ok\n[+]non_learner ok\nok\n'],
  ['/readyz?exclude=nope&exclude=linearizable%5Fread', 'cut off', 200, 'ok'],
  ['/readyz?exclude=linearizable_read,non_learner', 'cut off', 503, '[+]serializable_read ok\n[-]linearizable_read'],
  ['/readyz/serializable_read?verbose=false', 'cut off', 200, '[+]serializable_read ok\nok\n'],
  ['/readyz/linearizable_read?exclude=linearizable_read', 'cut off', 503, 'linearizable_read failed'],
  ['/livez/linearizable_read', 'healthy', 404, 'not found'],
  ['/readyz/', 'healthy', 404, 'not found'],
  ['/health?serializable=false&serializable=true', 'leaderless', 503, 'RAFT NO LEADER'],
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

test('a learner is not ready', () => {
  const text = '[-]non_learner failed: not supported for learner\n\n';
  expect(readPage('GET', '/readyz/non_learner', true)).toMatchObject({ status: 503, text });
});
