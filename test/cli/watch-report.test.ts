/** The output of `threemaster status --watch`, and the changes that count as new. */
import { expect, test } from 'vitest';
import { fitted, watchReport, withColors, withoutPositions } from '../../src/cli/core/watch-report.ts';
import type { ClusterStatus, MemberStatus } from '../../src/cluster/reports/core/cluster-status.ts';

const member = (name: string, more: Partial<MemberStatus> = {}): MemberStatus => {
  const parts = [{ path: `${name}/store`, state: 'running', incarnation: 1, waiting: 0 }] as const;
  return { name, ready: true, trouble: null, threads: [], parts, ...more };
};
const status: ClusterStatus = {
  ready: false,
  missing: 'node-1 is not Ready',
  leader: 'master-0',
  leaders: { store: 'master-0', controllers: 'master-1', scheduler: null },
  term: 3,
  commitIndex: 9,
  revision: 8,
  notes: [],
  problems: [],
  deadLetters: 0,
  masters: [member('master-0', { log: { committed: 9, applied: 8, last: 10 } }), member('master-1')],
  nodes: [member('node-0'), member('node-1', { ready: false, trouble: 'NodeStatusUnknown' })],
  rollouts: ['deployment default/web has 3 ready of 5 desired replicas'],
};

test("shows the masters' logs and lists only unhealthy nodes", () => {
  expect(watchReport('a', status)).toBe(`cluster a: not ready, node-1 is not Ready
store: leader master-0, term 3, revision 8

MASTER     STATE   LEADS         COMMITTED   APPLIED   LAST   PROBLEMS
master-0   ready   store         9           8         10     -
master-1   ready   controllers   -           -         -      -

nodes: 1 of 2 ready
  node-1: NodeStatusUnknown
rollouts in progress:
  deployment default/web has 3 ready of 5 desired replicas`);
});

test('lists only a few of many unhealthy nodes', () => {
  const nodes = Array.from({ length: 12 }, (_, index) => member(`node-${index}`, { ready: false, trouble: 'gone' }));
  const lines = watchReport('a', { ...status, nodes, rollouts: [] }).split('\n');
  expect(lines.slice(-2)).toEqual(['  node-9: gone', '  and 2 more']);
});

test('a leader change counts as an update, but writes alone do not', () => {
  const later = { ...status, commitIndex: 20, revision: 19, masters: [member('master-0'), member('master-1')] };
  expect(watchReport('a', withoutPositions(later))).toBe(watchReport('a', withoutPositions(status)));
  expect(watchReport('a', withoutPositions({ ...status, leader: null }))).not.toBe(
    watchReport('a', withoutPositions(status)),
  );
});

test.each([
  ['a\nb\nc', 9, 4, ['a', 'b', 'c']],
  ['a\nb\nc', 9, 3, ['a', '...']],
  ['a long line', 6, 9, ['a long']],
])('%j in %d columns and %d rows', (text, columns, rows, lines) => {
  expect(fitted(text, columns, rows)).toEqual(lines);
});

test.each([
  ['master-0   ready   -', 'master-0   \u001B[32mready\u001B[39m   -'],
  ['master-0   not ready   -', 'master-0   \u001B[31mnot ready\u001B[39m   -'],
  ['nodes: 1 of 2 ready', 'nodes: 1 of 2 ready'],
])('the colours of %j', (line, colored) => {
  expect(withColors(line)).toBe(colored);
});
