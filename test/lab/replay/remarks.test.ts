/** A remark accuses the cluster only if neither an option of a request nor a fault explains what it has done. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { ofApiRequest, ofApiResponse } from '../../../src/lab/replay/core/messages/api-messages.ts';
import { stuckRemarks } from '../../../src/lab/replay/core/remarks/stuck.ts';
import { described } from '../../../src/lab/replay/core/run-message.ts';
import { singleKey } from '../../../src/store/mvcc/key-range.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';
import { heldCompare } from '../../../src/store/replica/recipes/election.ts';
import { enqueue } from '../../../src/store/replica/recipes/lock.ts';
import { ann, bob, Script, store } from './script.ts';

const follower = 'master-1/store';
const server = 'master-0/apiserver';
const part = (fields: object) => ({ name: '', related: [], text: '', ...fields });

/** Each case is a broken promise without its exemption, and none with it. */
function exempts(title: string, accusation: string, play: (run: Script, isExempt: boolean) => void): void {
  test(title, () => {
    const [bare, exempted] = [new Script(), new Script()];
    play(bare, false);
    play(exempted, true);
    expect(bare.accusations).toEqual([expect.stringContaining(accusation)]);
    expect(exempted.accusations).toEqual([]);
  });
}

function api(run: Script, from: string, fields: object, sent: object | null, status: number, reply: object): void {
  const body = sent && { encoding: 'json', bytes: utf8(JSON.stringify(sent)) };
  const place = { group: '', resource: 'pods', namespace: 'default', name: 'web', subresource: '' };
  const request = { type: 'resource', ...place, parameters: {}, body, ...fields };
  const answers = run.send(from, server, ofApiRequest(request));
  run.send(server, from, ofApiResponse({ status, bytes: utf8(JSON.stringify(reply)) }, request), { answers });
}

const at = (revision: number, more: object = {}) => ({
  metadata: { name: 'web', resourceVersion: `${revision}`, ...more },
});

function remove(run: Script, key: string): void {
  const transaction = { compares: [], success: [{ type: 'deleteRange', range: singleKey(key) }], failure: [] };
  run.revision += 1;
  const reply = { type: 'transaction', succeeded: true, results: [{ type: 'deleteRange', deleted: 1 }] };
  run.request(ann, { type: 'transaction', transaction }, reply);
}

exempts('a watch for deletions misses no put', 'never shows that change', (run, noPut) => {
  const show = run.watch(bob, { noPut });
  remove(run, 'key');
  show('delete', 'key', run.revision);
  run.put(ann, 'key', 'again');
  remove(run, 'key');
  show('delete', 'key', run.revision);
});

exempts('a watch for puts misses no deletion', 'never shows that change', (run, noDelete) => {
  const show = run.watch(bob, { noDelete });
  run.put(ann, 'key', 'first');
  show('put', 'key', run.revision);
  remove(run, 'key');
  run.put(ann, 'key', 'again');
  show('put', 'key', run.revision);
});

exempts('a serializable read can be old', 'This reply is stale', (run, serializable) => {
  run.put(ann, 'key', 'old');
  const old = run.keys.get('key');
  run.put(ann, 'key', 'new');
  run.keys.set('key', old);
  run.get(bob, 'key', serializable);
});

exempts('a server that does not know a resource has not lost an object', 'This reply is stale', (run, isUnknown) => {
  api(run, ann, { verb: 'create' }, at(0), 201, at(5));
  api(run, bob, { verb: 'get' }, null, 404, { details: isUnknown ? {} : { name: 'web' } });
});

exempts('a dry run writes nothing', 'This reply is stale', (run, isDry) => {
  api(run, ann, { verb: 'update', parameters: isDry ? { dryRun: 'All' } : {} }, at(0), 200, at(5));
  api(run, bob, { verb: 'get' }, null, 200, at(4));
});

exempts('an update can create a deleted object again', 'without a conflict', (run, creates) => {
  api(run, ann, { verb: 'update' }, at(4), 200, at(5));
  api(run, bob, { verb: 'update' }, at(4), creates ? 201 : 200, at(7));
});

exempts('the failure branch of a nested transaction has no fence', 'the condition of', (run, isFailure) => {
  remove(run, 'lock');
  const writes = [putOperation('key', utf8('value'))];
  const branches = { success: isFailure ? [] : writes, failure: isFailure ? writes : [] };
  const inner = { compares: [heldCompare({ key: 'lock', createRevision: 1 })], ...branches };
  const transaction = { compares: [], success: [{ type: 'transaction', transaction: inner }], failure: [] };
  const results = [{ type: 'transaction', succeeded: !isFailure, results: [{ type: 'put' }] }];
  run.revision += 1;
  run.request(bob, { type: 'transaction', transaction }, { type: 'transaction', succeeded: true, results });
});

for (const fault of ['driftClock begins', 'resumed'])
  exempts(`a lease can end early after "${fault}"`, 'No client revoked', (run, hasFault) => {
    run.grant(ann, 7);
    if (hasFault) run.event('master-0', fault);
    run.send(store, follower, described('append', [part({ type: 'revocation', name: 'lease 7' })]));
  });

exempts('a lease outlasts a time without a leader', 'No master has revoked', (run, hasElection) => {
  run.grant(ann, 7);
  run.put(ann, 'key', 'value', { lease: 7 });
  run.nowMs += 6_000;
  if (hasElection) run.event(store, 'leads the store in term 3');
  run.get(bob, 'key');
});

for (const exemption of ['only voter', 'next leader'])
  exempts(`a write needs no confirmation because of the ${exemption}`, 'before any other master', (run, isExempt) => {
    const vote = described('gives its vote', [part({ type: 'vote', term: 2 })]);
    if (!isExempt || exemption !== 'only voter') run.send(follower, store, vote);
    const answers = run.send(ann, store, described('put'));
    run.send(store, follower, described('append', [part({ type: 'entry', name: 'key', index: 5 })]));
    if (isExempt && exemption === 'next leader') run.send(follower, store, described('commit'));
    run.send(store, ann, described('answer', [part({ type: 'written', name: 'key', revision: 2 })]), { answers });
  });

for (const exemption of ['fault', 'scope'])
  exempts(
    `the garbage collector can keep an object because of its ${exemption}`,
    'has not deleted it',
    (run, isExempt) => {
      const owned = { uid: 'b', ownerReferences: [{ name: 'owner', uid: 'a' }] };
      const dependent = at(5, isExempt && exemption === 'scope' ? owned : { namespace: 'default', ...owned });
      api(run, ann, { verb: 'create', name: 'owner' }, at(0), 201, at(1, { uid: 'a', namespace: 'default' }));
      remove(run, 'pods/default/owner');
      const event = part({ type: 'event', name: 'pods/default/web', revision: 5, uids: { own: 'b', owners: ['a'] } });
      run.send(server, 'master-0/controllers/garbage-collector', described('events', [event]), { watch: 1 });
      if (isExempt && exemption === 'fault') run.event('master-0/controllers', 'paused');
      run.nowMs += 20_000;
      api(run, bob, { verb: 'get' }, null, 200, dependent);
    },
  );

test('a controller that lists again has not missed the last write', () => {
  const run = new Script();
  const [object, debtor] = ['pods/default/web', 'master-0/scheduler'];
  run.send(server, debtor, described('events', [part({ type: 'event', name: object, revision: 1 })]), { watch: 1 });
  run.put(server, object, 'changed');
  const remarks = () => stuckRemarks(run.messages, { object, debtor, notes: [] }, () => false).map(({ text }) => text);
  expect(remarks().join()).toContain('No watch sends');
  api(run, debtor, { verb: 'list', name: '' }, null, 200, { items: [at(run.revision)] });
  expect(remarks().join()).not.toContain('No watch sends');
});

test('only the holder of a lock loses it, and a revoked lease has not expired', () => {
  const run = new Script();
  const queue = [1, 2].map((lease) => ({ key: `lock/door/${lease}`, value: utf8(''), lease, createRevision: lease }));
  for (const [index, client] of [ann, bob].entries()) {
    const reads = [{ keyValues: [queue[index]] }, { keyValues: [], count: index + 1 }];
    const results = [{ type: 'put' }, ...reads.map((range) => ({ type: 'range', range }))];
    run.grant(client, index + 1);
    const request = { type: 'transaction', transaction: enqueue('lock/door', index + 1) };
    run.request(client, request, { type: 'transaction', succeeded: true, results });
  }
  run.request(bob, { type: 'leaseKeepAlive', id: 2 }, { type: 'failed', error: { code: 'leaseNotFound' } });
  run.request(bob, { type: 'leaseRevoke', id: 1 }, { type: 'leaseRevoked' });
  expect(run.record.events).toMatchObject([
    { about: bob, text: 'loses its place in the queue for the lock door: it has expired' },
    { about: ann, text: 'loses the lock door: client-1 revokes it' },
  ]);
});
