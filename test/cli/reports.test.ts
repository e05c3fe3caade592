/** The output of `threemaster status` about members with faults. */
import { expect, test } from 'vitest';
import { statusReport } from '../../src/cli/core/reports.ts';
import type { ClusterStatus, MemberStatus } from '../../src/cluster/reports/core/cluster-status.ts';

const running: MemberStatus = { name: 'master-0', ready: true, trouble: null, threads: [], parts: [] };
const status: ClusterStatus = {
  ready: true,
  missing: null,
  leader: 'master-1',
  leaders: { store: 'master-1', controllers: null, scheduler: null },
  term: 1,
  commitIndex: 1,
  revision: 1,
  notes: [],
  problems: [],
  deadLetters: 0,
  masters: [],
  nodes: [],
};
const part = { path: 'master-0/store', state: 'running', incarnation: 1, waiting: 0 } as const;

test.each<readonly [Partial<MemberStatus>, string]>([
  [{}, 'master-0   ready   -       -'],
  [{ ready: false, cutOffFrom: ['*'] }, 'master-0   not ready   -       cut off from all others'],
  [{ disturbedWith: ['node-0', 'node-1'] }, 'master-0   ready   -       disturbed links with node-0 and node-1'],
  [{ cutOffFrom: ['a', 'b', 'c', 'd', 'e'] }, 'master-0   ready   -       cut off from 5 others'],
  [
    { ready: false, parts: [{ ...part, state: 'paused' }], cutOffFrom: ['node-0'] },
    'master-0   not ready   -       paused, cut off from node-0',
  ],
])('%j', (member, line) => {
  const summary = {
    name: 'a',
    state: 'running',
    masters: 1,
    nodes: 0,
    pid: 1,
    url: 'u',
    kubeconfig: 'k',
    etcd: null,
  } as const;
  const masters = [{ ...running, parts: [part], ...member }];
  const report = statusReport({ ...summary, dataDirectory: null, status: { ...status, masters } });
  expect(report.split('\n').at(-1)).toBe(line);
  expect(report).toMatch(member.ready === false ? /^cluster a: degraded, master-0: / : /^cluster a: ready\n/);
});
