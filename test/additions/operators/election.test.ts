/** Which writes of a replica without the Lease are its fault. The times are the defaults of controller-runtime. */
import { expect, test } from 'vitest';
import { Election } from '../../../src/additions/operators/core/election.ts';

const lease = 'default/sites';
const request = 'create secrets default/a';

function renew(election: Election, replica: number, second: number, holder = `id-${replica}`): void {
  election.asked(replica, lease);
  election.leaseWritten(replica, lease, { holder, durationMs: 15_000 }, second * 1_000);
}

/** Returns an election in which replica 1 has last renewed its Lease at second 10. */
function led(): Election {
  const election = new Election();
  election.asked(2, lease);
  renew(election, 1, 10);
  return election;
}

/** Returns the judgement of a write that the cluster gets at once. */
function judged(election: Election, replica: number, second: number): readonly string[] {
  const { length } = election.writes;
  election.writeBegun(replica, request, second * 1_000)(second * 1_000);
  return election.writes.slice(length).map(({ type }) => type);
}

test('a leader can write as long as nobody has taken its Lease', () => {
  expect(judged(led(), 1, 100)).toEqual([]);
});

test('a former leader must stop one lease duration after its last renewal', () => {
  const election = led();
  renew(election, 2, 25);
  expect([25.9, 26.1].flatMap((second) => judged(election, 1, second))).toEqual(['beforeDeadline', 'late']);
  expect(judged(election, 2, 27)).toEqual([]);
  expect(election.errors).toEqual(['replica 1 began to create secrets default/a 1.1 s after it had lost the Lease']);
});

test('after a pause, the workers can run until the elector has passed its renew deadline', () => {
  const election = led();
  renew(election, 2, 25);
  election.resumed(1, 60_000);
  // One retry period and the renew deadline are 12 s.
  expect([60, 72].flatMap((second) => judged(election, 1, second))).toEqual(['beforeDeadline', 'beforeDeadline']);
  expect(election.errors).toEqual([]);
  expect(judged(election, 1, 76.1)).toEqual(['late']);
});

test('a write that began under the Lease is no failure, however late it arrives', () => {
  const election = led();
  const sent = election.writeBegun(1, request, 11_000);
  renew(election, 2, 25);
  sent(500_000);
  expect(election.writes).toEqual([{ type: 'inFlight', replica: 1, request, afterLossMs: 475_000 }]);
  expect(election.errors).toEqual([]);
});

test('a late write counts even if it never reaches the cluster, and only the first ones are listed', () => {
  const election = led();
  renew(election, 2, 25);
  for (let count = 0; count < 8; count += 1) election.writeBegun(1, request, 30_000);
  expect(election.errors.slice(4)).toEqual([expect.stringContaining('5.0 s after'), 'and 3 more such writes']);
});

test('a new process has never led, and a former leader can be elected again', () => {
  const election = led();
  renew(election, 2, 25);
  renew(election, 1, 50);
  expect([judged(election, 1, 60), judged(election, 2, 60)]).toEqual([[], ['late']]);
  election.ended(2);
  expect(judged(election, 2, 61)).toEqual(['standby']);
});

test('a standby may write what replicas write at their start, and nothing else', () => {
  const election = led();
  election.writeBegun(1, 'create secrets default/ca', 10_000);
  election.started();
  for (const write of ['update secrets default/ca', request]) election.writeBegun(2, write, 11_000);
  expect(election.standbyErrors).toEqual([`replica 2 began to ${request} while the other one was the leader`]);
});

test('a late renewal of an expired Lease does not make the takeover a violation', () => {
  const election = led();
  election.leaseWritten(1, lease, { holder: 'id-1', durationMs: 15_000, ageMs: 16_000 }, 28_000);
  renew(election, 2, 29);
  expect(election.errors).toEqual([]);
});

test('a released Lease is free at once, and its former holder must stop', () => {
  const election = led();
  renew(election, 1, 11, '');
  renew(election, 2, 12);
  expect([election.leader, election.acquiredMs, election.errors]).toEqual([2, 12_000, []]);
  expect(judged(election, 1, 27)).toEqual(['late']);
});

test.each([
  ['id-2', ''],
  ['id-1', ": both use the identity 'id-1'"],
])('a Lease that has just been renewed must not be taken by %s', (holder, cause) => {
  const election = led();
  renew(election, 2, 12, holder);
  expect(election.errors).toEqual([`replica 2 took the Lease ${lease} while replica 1 held it${cause}`]);
});

test('the Lease of the election is one that both replicas ask for, also with a watch', () => {
  const election = new Election();
  election.asked(2, 'default/site');
  renew(election, 1, 1);
  expect(election.leader).toBeNull();
  election.asked(2, 'default');
  renew(election, 1, 3);
  election.leaseWritten(2, 'default/heartbeat', { holder: 'id-2', durationMs: 15_000 }, 4_000);
  expect([election.lease, election.leader, election.errors]).toEqual([lease, 1, []]);
});
