/** Which datagrams of a pod count as answers, whatever the NetworkPolicies say. */
import { expect, test } from 'vitest';
import { DatagramPeers } from '../../../../src/additions/node-pods/threads/datagram-peers.ts';

const client = { host: '127.16.0.2', port: 40_000 };

test('a socket can reply to an address and port that it recently received from', () => {
  const peers = new DatagramPeers();
  const [socket, other] = [{}, {}];
  expect(peers.canReply(socket, client, 0)).toBe(false);
  peers.note(socket, client, 0);
  expect(peers.canReply(socket, client, 30_000)).toBe(true);
  expect(peers.canReply(socket, client, 30_001)).toBe(false);
  expect(peers.canReply(socket, { ...client, port: 40_001 }, 0)).toBe(false);
  expect(peers.canReply(other, client, 0)).toBe(false);
});

test('a socket remembers the last thousand peers', () => {
  const peers = new DatagramPeers();
  const socket = {};
  peers.note(socket, client, 0);
  peers.note(socket, { ...client, port: 1 }, 0);
  peers.note(socket, client, 1);
  for (let port = 2; port <= 1_000; port += 1) peers.note(socket, { ...client, port }, 2);
  expect(peers.canReply(socket, client, 2)).toBe(true);
  expect(peers.canReply(socket, { ...client, port: 1 }, 2)).toBe(false);
});
