/** The data about nodes, pods and masters that pages receive. Only changes are sent again. */
import { expect, test } from 'vitest';
import type { ClusterStatus } from '../../../src/cluster/reports/core/cluster-status.ts';
import { Board, type BoardTexts, changeBetween } from '../../../src/dashboard/core/board.ts';
import type { BoardChange } from '../../../src/dashboard/core/messages.ts';
import { MessageRates } from '../../../src/dashboard/core/rates.ts';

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
const read = (texts: BoardTexts, key: string): unknown => JSON.parse(texts.get(key) ?? 'null');

test('pods are counted by node, whatever becomes of them', () => {
  const board = new Board('a');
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
    expect(read(board.texts(), 'node/node-0')).toEqual({ ready: true, trouble: '', pods: { count, ready: areReady } });
  }
  expect(read(board.texts(), 'node/node-1')).toMatchObject({ ready: false, trouble: 'Because' });
});

test('a change has what differs, and applied to the former state gives the present one', () => {
  const board = new Board('a');
  board.takeStatus(status(['master-0', 'master-1']));
  for (let index = 0; index < 100; index += 1) board.takeNode(node(`node-${index}`));
  const before = board.texts();
  expect(changeBetween(before, board.texts())).toBeNull();
  board.takePod(pod('web', 'node-7', true));
  board.takeStatus(status(['master-0']));
  board.takeNode({ ...node('node-9'), type: 'DELETED' });
  const after = board.texts();
  const change = JSON.parse(changeBetween(before, after) ?? '') as BoardChange;
  expect(Object.keys(change.set).toSorted()).toEqual(['cluster', 'node/node-7']);
  expect(change.gone.toSorted()).toEqual(['master/master-1', 'node/node-9']);
  expect(change.set['cluster']).toMatchObject({ nodes: { count: 99, ready: 99 }, pods: { count: 1, ready: 1 } });
});

test('nodes and pods are counted when the cluster has named the first ones, or that there are none', () => {
  const board = new Board('a');
  board.takeStatus(status([]));
  expect(read(board.texts(), 'cluster')).toMatchObject({ nodes: null, pods: null });
  board.takeNode(node('node-0'));
  board.takePod({ ...pod('web', 'node-0', true), type: 'BOOKMARK' });
  expect(read(board.texts(), 'cluster')).toMatchObject({ nodes: { count: 1 }, pods: { count: 0 } });
});

test('what is listed again counts once', () => {
  const board = new Board('a');
  board.takeStatus(status([]));
  for (let times = 0; times < 2; times += 1) {
    board.takePod(pod('web', 'node-0', true));
    board.takeNode(node('node-0'));
  }
  expect(read(board.texts(), 'cluster')).toMatchObject({ nodes: { count: 1 }, pods: { count: 1 } });
});

test('messages are counted a second, nodes together, and the rest in one row', () => {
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
    board.takeStatus({ ...whole, masters: whole.masters.map((each, at) => ({ ...each, cutOffFrom: cuts[at] ?? [] })) });
    return read(board.texts(), 'cluster');
  };
  expect(impairedWith(['node-0'])).toMatchObject({ impaired: [] });
  expect(impairedWith([], ['master-2'], ['master-1'])).toMatchObject({ impaired: ['master-1', 'master-2'] });
});
