/** The data about nodes, pods and masters that pages receive. Only changes are sent again. */
import { expect, test } from 'vitest';
import { Board } from '../../../../src/additions/pages/dashboard/core/board.ts';
import {
  boardDecoder,
  boardEncoder,
  changeBetween,
} from '../../../../src/additions/pages/dashboard/core/board-texts.ts';
import { nodesShownMax, podMarksMax } from '../../../../src/additions/pages/dashboard/core/limits.ts';
import type { BoardChange, BoardView } from '../../../../src/additions/pages/dashboard/core/messages.ts';
import { MessageRates } from '../../../../src/additions/pages/dashboard/core/rates.ts';
import type { ClusterStatus, LifeState, MemberStatus } from '../../../../src/cluster/reports/core/cluster-status.ts';

const ready = (isReady: boolean) => [{ type: 'Ready', status: isReady ? 'True' : 'False', reason: 'Because' }];
const node = (name: string, isReady = true) => ({
  type: 'ADDED',
  object: { apiVersion: 'v1', kind: 'Node', metadata: { name }, status: { conditions: ready(isReady) } },
});
const pod = (name: string, nodeName: string, isReady: boolean, type = 'MODIFIED', phase = 'Running') => ({
  type,
  object: {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default' },
    spec: { nodeName },
    status: { phase, conditions: ready(isReady) },
  },
});
const status = (masters: readonly string[]): ClusterStatus => ({
  ready: true,
  missing: null,
  leader: 'master-0',
  leaders: { store: 'master-0', controllers: 'master-0', scheduler: null },
  term: 2,
  commitIndex: 1,
  revision: 1,
  masters: masters.map((name) => ({ name, ready: true, trouble: null, parts: [], threads: [] })),
  nodes: [],
});
const none = new Map();
const viewOf = (board: Board) => board.view() as BoardView;
const log = { committed: 7, applied: 7, last: 8 };

/** Returns the status of three masters with all parts, of which some have this state or these cuts. */
function threeMasters(...troubles: readonly (LifeState | readonly string[])[]): ClusterStatus {
  const whole = status(['master-0', 'master-1', 'master-2']);
  const masters = whole.masters.map((master, index): MemberStatus => {
    const trouble = troubles[index] ?? 'running';
    const state = typeof trouble === 'string' ? trouble : 'running';
    const parts = ['gateway', 'apiserver', 'store', 'scheduler', 'controllers'].map((part) => {
      return { path: `${master.name}/${part}`, state, incarnation: 1, waiting: 0 };
    });
    return {
      ...master,
      parts,
      cutOffFrom: typeof trouble === 'string' ? [] : trouble,
      ...(state === 'running' && { log }),
    };
  });
  return { ...whole, masters };
}

test('pods are counted by node across updates and deletions', () => {
  const board = new Board('a');
  board.takeStatus(status([]), 0, none);
  board.takePod(pod('early', 'node-0', true));
  board.takeNode(node('node-0'));
  board.takeNode(node('node-1', false));
  const steps: readonly (readonly [ReturnType<typeof pod>, readonly [number, number]])[] = [
    [pod('web', '', false, 'ADDED', 'Pending'), [1, 1]],
    [pod('web', 'node-0', false), [2, 1]],
    [pod('web', 'node-0', true), [2, 2]],
    [pod('web', 'node-0', true), [2, 2]],
    [pod('web', 'node-0', false, 'MODIFIED', 'Succeeded'), [1, 1]],
    [pod('early', 'node-0', true, 'DELETED'), [0, 0]],
  ];
  for (const [event, [count, areReady]] of steps) {
    board.takePod(event);
    expect(viewOf(board).nodes[0]).toMatchObject({ ready: true, trouble: '', pods: { count, ready: areReady } });
  }
  expect(viewOf(board).nodes[1]).toMatchObject({ ready: false, trouble: 'Because' });
});

test('a board diff has only the changed entries, and reproduces the new board', () => {
  const board = new Board('a');
  board.takeStatus(status(['master-0', 'master-1']), 0, none);
  for (let index = 0; index < 100; index += 1) board.takeNode(node(`node-${index}`));
  const encode = boardEncoder();
  const before = encode(viewOf(board));
  expect(changeBetween(before, encode(viewOf(board)))).toBeNull();
  board.takePod(pod('web', 'node-7', true));
  board.takeStatus(status(['master-0']), 0, none);
  board.takeNode({ ...node('node-9'), type: 'DELETED' });
  const after = encode(viewOf(board));
  const change = JSON.parse(changeBetween(before, after) ?? '') as BoardChange;
  expect(Object.keys(change.set).toSorted()).toEqual(['cluster', 'node/node-7']);
  expect(change.gone.toSorted()).toEqual(['master/master-1', 'node/node-9']);
  expect(change.set['cluster']).toMatchObject({ nodes: { count: 99, ready: 99 }, pods: { count: 1, ready: 1 } });
  const decode = boardDecoder();
  decode(JSON.parse(changeBetween(new Map(), before) ?? '') as BoardChange);
  expect(decode(change)).toEqual(board.view());
});

test('node and pod counts are unknown until the first watch event', () => {
  const board = new Board('a');
  board.takeStatus(status([]), 0, none);
  expect(viewOf(board).cluster).toMatchObject({ nodes: null, pods: null });
  board.takeNode(node('node-0'));
  board.takePod({ ...pod('web', 'node-0', true), type: 'BOOKMARK' });
  expect(viewOf(board).cluster).toMatchObject({ nodes: { count: 1 }, pods: { count: 0 } });
});

test('a relist does not count objects twice', () => {
  const board = new Board('a');
  board.takeStatus(status([]), 0, none);
  for (let times = 0; times < 2; times += 1) {
    board.takePod(pod('web', 'node-0', true));
    board.takeNode(node('node-0'));
  }
  expect(viewOf(board).cluster).toMatchObject({ nodes: { count: 1 }, pods: { count: 1 } });
});

test('message rates are per second, with one row for all nodes and one for the remainder', () => {
  const rates = new MessageRates();
  const send = (from: string, to: string, times: number): void => {
    for (let sent = 0; sent < times; sent += 1) rates.take({ from, to, bytes: 10 });
  };
  send('node-1/kubelet', 'master-0/apiserver', 2);
  send('node-22/kubelet', 'master-0/apiserver', 4);
  send('a', 'b', 4);
  send('b', 'c', 2);
  send('c', 'd', 2);
  expect(rates.read(2_000, 2)).toEqual([
    { from: 'nodes/kubelet', to: 'master-0/apiserver', messagesPerSecond: 3, bytesPerSecond: 30 },
    { from: 'a', to: 'b', messagesPerSecond: 2, bytesPerSecond: 20 },
    { from: 'others', to: 'others', messagesPerSecond: 2, bytesPerSecond: 20 },
  ]);
  expect(rates.read(1_000, 2)).toEqual([]);
});

test('masters that are cut off are named, even if each of them is ready', () => {
  const impairedWith = (...cuts: readonly (readonly string[])[]) => {
    const board = new Board('a');
    const whole = status(['master-0', 'master-1', 'master-2']);
    board.takeStatus(
      { ...whole, masters: whole.masters.map((each, at) => ({ ...each, cutOffFrom: cuts[at] ?? [] })) },
      0,
      none,
    );
    return viewOf(board).cluster;
  };
  expect(impairedWith(['node-0'])).toMatchObject({ impaired: [] });
  expect(impairedWith([], ['master-2'], ['master-1'])).toMatchObject({ impaired: ['master-1', 'master-2'] });
});

test('a pod is listed on its node with its state', () => {
  const board = new Board('a');
  board.takeStatus(status([]), 0, none);
  board.takeNode(node('node-0'));
  const marks = () => [viewOf(board).cluster.unscheduled, viewOf(board).nodes[0]?.pods].map((pods) => pods?.marks);
  const web = { namespace: 'default', name: 'web' };
  board.takePod(pod('web', '', false, 'ADDED', 'Pending'));
  expect(marks()).toEqual([[{ ...web, state: 'pending' }], []]);
  board.takePod(pod('web', 'node-0', false));
  expect(marks()).toEqual([[], [{ ...web, state: 'not ready' }]]);
  const { object } = pod('web', 'node-0', true);
  const metadata = { ...object.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' };
  board.takePod({ type: 'MODIFIED', object: { ...object, metadata } });
  expect(marks()).toEqual([[], [{ ...web, state: 'terminating' }]]);
});

test('a large cluster lists a limited number of nodes and pods, including nodes with an outage', () => {
  const board = new Board('a');
  board.takeStatus(status([]), 0, none);
  for (let index = 0; index < 1_000; index += 1) board.takeNode(node(`node-${index}`));
  for (let index = 0; index < 30_000; index += 1) board.takePod(pod(`web-${index}`, `node-${index % 1_000}`, true));
  const named = () => viewOf(board).nodes.flatMap(({ pods }) => pods.marks).length;
  expect([named(), viewOf(board).nodes[10]?.name]).toEqual([nodesShownMax * podMarksMax, 'node-10']);
  board.takeStatus(status([]), 300, new Map([['node-900', 'down']]));
  const { nodes, cluster } = viewOf(board);
  expect(nodes[0]).toMatchObject({ name: 'node-900', outage: 'down', stale: { sinceMs: 0 }, pods: { count: 30 } });
  expect([nodes[0]?.pods.marks.length, named()]).toEqual([podMarksMax, nodesShownMax * podMarksMax]);
  expect(cluster.pods).toEqual({ count: 30_000, ready: 30_000 });
  board.takeStatus(status([]), 600, none);
  expect(viewOf(board).nodes[900]).toMatchObject({ outage: null, stale: null, pods: { marks: [] } });
});

test('the parts of a master have a fixed order, and leaders are marked', () => {
  const board = new Board('a');
  board.takeStatus(threeMasters(), 0, none);
  expect(viewOf(board).masters[0]?.parts.map(({ title, leads }) => [title, leads])).toEqual([
    ['store', true],
    ['API server', null],
    ['controllers', true],
    ['scheduler', false],
    ['gateway', null],
  ]);
});

test('a stale master keeps its last log positions and their time', () => {
  const board = new Board('a');
  const second = (state: LifeState, nowMs: number) => {
    board.takeStatus(threeMasters('running', state), nowMs, none);
    return viewOf(board).masters[1];
  };
  expect(second('down', 100)).toMatchObject({ log: null, stale: { reason: 'its store is down', sinceMs: null } });
  expect(second('running', 200)).toMatchObject({ log, stale: null });
  expect(second('paused', 300)).toMatchObject({ log, stale: { reason: 'its store is paused', sinceMs: 200 } });
  expect(second('silent', 400)).toMatchObject({ log, stale: { reason: 'its store is not responding', sinceMs: 200 } });
});

test.each<[string, ClusterStatus, readonly string[], string | undefined]>([
  ['a cut between followers', threeMasters([], ['master-2'], ['master-1']), [], undefined],
  ['a follower cut off from the leader', threeMasters(['master-2'], [], ['master-0/store']), ['master-2'], undefined],
  ['an isolated leader', threeMasters(['*'], ['master-0'], ['master-0']), ['master-0'], undefined],
  [
    'all isolated',
    threeMasters(['*'], ['*'], ['*']),
    ['master-0', 'master-1', 'master-2'],
    'no API server reaches a majority',
  ],
  [
    'no majority',
    { ...threeMasters('down', 'down'), leader: null },
    ['master-0', 'master-1'],
    'the store has no leader',
  ],
  [
    'all stopped',
    threeMasters('down', 'paused', 'down'),
    ['master-0', 'master-1', 'master-2'],
    'no API server responds',
  ],
])('marks stale data with %s', (_, given, staleMasters, reason) => {
  const board = new Board('a');
  board.takeStatus(given, 0, none);
  const { masters, cluster } = viewOf(board);
  expect(masters.filter(({ stale }) => stale !== null).map(({ name }) => name)).toEqual(staleMasters);
  expect(cluster.stale?.reason).toBe(reason);
});
