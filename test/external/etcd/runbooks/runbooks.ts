/** What administrators of etcd do. Each runbook begins with three healthy members and a few keys. */
import { join } from 'node:path';
import { freePort } from '../../../support/free-port.ts';
import { type Administrator, settling } from './administrator.ts';

export type Runbook = (admin: Administrator) => Promise<void>;

const founders = [0, 1, 2];

export const runbooks: Readonly<Record<string, Runbook>> = {
  members: changeMembers,
  'one down': replaceMember,
  leader: moveLeader,
  'no majority': loseMajority,
  quota: exceedQuota,
  backup: restoreBackup,
};

export async function writeKeys(admin: Administrator): Promise<void> {
  const lease = await admin.until('lease grant 3600', /lease (\w+)/);
  for (const command of [
    'put shop/a 1',
    'put shop/a 2',
    `put shop/b 3 --lease=${lease}`,
    'put shop/c 4',
    'del shop/c',
  ]) {
    await admin.step(command.replace(lease, 'ID'), command);
  }
}

async function newPeerUrl(): Promise<string> {
  return `http://127.0.0.1:${await freePort()}`;
}

async function changeMembers(admin: Administrator): Promise<void> {
  const url = await newPeerUrl();
  const learner = await admin.add('add a learner', 3, url, ' --learner');
  // etcd derives an id from the URLs and the time in seconds, so it has another error until that second is over.
  const sameSecond = { passing: new RegExp(`member ID already exist|${settling.passing.source}`) };
  await admin.step('repeat the addition', `member add m3 --learner --peer-urls=${url}`, sameSecond);
  await admin.step('add without a port', 'member add m4 --peer-urls=http://127.0.0.1');
  await admin.members('list with a learner');
  await admin.until('get shop/a --consistency=s', /2$/, 3);
  await admin.step('write at the learner', 'put shop/c 5', { at: 3 });
  await admin.step('move the leader to the learner', `move-leader ${learner}`, { at: await admin.leader(founders) });
  await tryAddition(admin, 'add a second learner');
  await admin.step('promote the learner', `member promote ${learner}`, settling);
  await admin.members('list after the promotion');
  await admin.step('repeat the promotion', `member promote ${learner}`);
  await admin.step('promote an unknown member', 'member promote abc');
  const second = await newPeerUrl();
  await admin.step('update the peer URLs', `member update ${learner} --peer-urls=${url},${second}`);
  await admin.step('update to a URL in use', `member update ${await admin.id(1)} --peer-urls=${url}`);
  await admin.step('update an unknown member', `member update abc --peer-urls=${await newPeerUrl()}`);
  await admin.deployment.restartAll([0, 1, 2, 3]);
  await admin.keys('keys after a restart', [0, 1, 2, 3]);
  const { output } = await admin.run('member list');
  admin.record('peer URLs after a restart', String(output.includes(url) && output.includes(second)));
  admin.record('list the first members', output.includes(', , ') ? 'no peer URLs' : 'peer URLs');
  await admin.step('repeat the addition after a restart', `member add m3 --peer-urls=${second}`, settling);
  await admin.step('remove the member', `member remove ${learner}`, settling);
  await untilLed(admin, founders);
  await admin.step('repeat the removal', `member remove ${learner}`);
  await admin.members('list after the removal');
  await admin.keys('keys', founders);
}

/** Records whether a learner is accepted, and leaves the members as they were. */
async function tryAddition(admin: Administrator, name: string): Promise<void> {
  const output = await admin.step(name, `member add extra --learner --peer-urls=${await newPeerUrl()}`);
  const id = /^Member +(\w+) added/.exec(output)?.[1];
  if (id !== undefined) await admin.until(`member remove ${id}`, /removed/);
}

/** Waits until one of these members leads, and member 0 knows it. */
async function untilLed(admin: Administrator, members: readonly number[]): Promise<void> {
  await admin.leader(members);
  await admin.until('get shop/a', /^/);
}

async function replaceMember(admin: Administrator): Promise<void> {
  const dead = await admin.id(2);
  await admin.deployment.kill(2);
  await untilLed(admin, [0, 1]);
  await admin.health('health');
  await admin.step('write', 'put shop/c 5');
  await admin.step('remove a running member', `member remove ${await admin.id(1)}`);
  await admin.step('remove the dead member', `member remove ${dead}`, settling);
  await admin.add('add its replacement', 3, await newPeerUrl());
  await admin.keys('keys after the replacement', [0, 1, 3]);
  const learner = await admin.add('add a learner', 4, await newPeerUrl(), ' --learner');
  await admin.deployment.kill(4);
  // etcd promotes a learner that has nine tenths of the log, even a dead one.
  for (let count = 0; count < 10; count += 1) await admin.step(`write ${count}`, `put shop/d ${count}`);
  await admin.step('promote a dead learner', `member promote ${learner}`);
  await admin.step('remove the dead learner', `member remove ${learner}`);
  await admin.deployment.kill(3);
  await untilLed(admin, [0, 1]);
  await tryAddition(admin, 'add a member');
  await admin.members('list');
  await admin.keys('keys', [0, 1]);
}

async function moveLeader(admin: Administrator): Promise<void> {
  const former = await admin.leader(founders);
  const next = (former + 1) % 3;
  const id = await admin.id(next);
  await admin.step('ask a follower', `move-leader ${id}`, { at: next });
  await admin.step('move to an unknown member', 'move-leader abc', { at: former });
  await admin.step('move to a follower', `move-leader ${id}`, { at: former });
  admin.record('the follower leads', String((await admin.leader(founders)) === next));
  await admin.step('move to the leader', `move-leader ${id}`, { at: next });
  const dead = await admin.id(former);
  await admin.deployment.kill(former);
  await admin.step('move to a dead member', `move-leader ${dead} --command-timeout=4s`, { at: next });
  await admin.deployment.restart(former);
  await admin.keys('keys after the moves', founders);
  await admin.step('remove the leader', `member remove ${id}`, { at: former, ...settling });
  await admin.members('list', former);
}

async function loseMajority(admin: Administrator): Promise<void> {
  const dead = await admin.id(2);
  for (const member of [1, 2]) await admin.deployment.kill(member);
  await admin.until('endpoint status', /no leader/);
  await admin.health('health');
  const url = await newPeerUrl();
  // etcd lets these clients wait until their own deadline.
  const brief = '--command-timeout=2s';
  await admin.step('read from the member itself', 'get shop/a --consistency=s', { shows: /.+/g });
  await admin.step('list the members', 'member list');
  await admin.step('save a snapshot', 'snapshot save survivor.db');
  await admin.step('add a member', `member add m3 --peer-urls=${url}`);
  await Promise.all([
    admin.step('read', `get shop/a ${brief}`),
    admin.step('write', `put lost 1 ${brief}`),
    admin.step('grant a lease', `lease grant 60 ${brief}`),
    admin.step('list the alarms', 'alarm list --command-timeout=5s'),
    admin.step('ask for the health', `endpoint health ${brief}`),
    admin.step('remove a dead member', `member remove ${dead} --command-timeout=5s`),
  ]);
  await admin.deployment.restart(1);
  await admin.keys('keys with a majority', [0, 1]);
  await admin.health('health with a majority');
  await admin.members('list with a majority');
  await admin.start({ snapshot: join(admin.folder, 'survivor.db') });
  await admin.keys("keys of the survivor's snapshot", founders);
}

async function exceedQuota(admin: Administrator): Promise<void> {
  const alarms = { shows: /alarm:\w+/g };
  const input = 'x'.repeat(300_000);
  let outcome = 'ok';
  for (let count = 0; count < 100 && outcome === 'ok'; count += 1)
    ({ outcome } = await admin.run(`put bulk/${count}`, { input }));
  admin.record('fill the store', outcome);
  await admin.step('list the alarms', 'alarm list', alarms);
  await admin.step('show the status', 'endpoint status', alarms);
  await admin.health('health');
  await admin.step('write', 'put shop/refused 1');
  await admin.step('grant a lease', 'lease grant 60');
  await admin.step('disarm too early', 'alarm disarm', alarms);
  // The files of etcd's members differ in size, so the one that gets this write may have room for a smaller value.
  await admin.step('write after disarming too early', 'put bulk/more', { input: input.repeat(4) });
  await admin.keys('keys of a full store', founders);
  await admin.step('delete keys', 'del --prefix bulk/');
  const revision = await admin.until('endpoint status -w json', /"revision":(\d+)/);
  await admin.step('compact', `compact --physical ${revision}`);
  await admin.step('repeat the compaction', `compact ${revision}`);
  await admin.step('compact the future', 'compact 1000000');
  await admin.step('read the past', 'get shop/a --rev=2');
  await admin.keys('keys after the compaction', founders);
  for (const at of founders) await admin.step(`defragment member ${at}`, 'defrag', { at });
  await admin.step('list the alarms after defrag', 'alarm list', alarms);
  await admin.step('disarm', 'alarm disarm');
  await admin.step('list the alarms at the end', 'alarm list', alarms);
  await admin.step('write at the end', 'put shop/c 5');
  await admin.health('health at the end');
  await admin.deployment.restartAll(founders);
  await admin.keys('keys after a restart', founders);
}

async function restoreBackup(admin: Administrator): Promise<void> {
  const created = await admin.until('get shop/a -w json', /"create_revision":(\d+)/);
  await admin.step('save', 'snapshot save backup.db');
  await admin.step('check the file', 'snapshot status backup.db');
  await admin.step('write after the backup', 'put shop/late 1');
  await admin.start({ snapshot: join(admin.folder, 'backup.db') });
  await admin.keys('keys', founders);
  await admin.members('list');
  await admin.step('read a revision before the backup', `get shop/a --rev=${created}`);
  const lease = BigInt(await admin.until('get shop/b -w json', /"lease":(\d+)/)).toString(16);
  await admin.step('show the lease', `lease timetolive --keys ${lease}`, { shows: /TTL\(\w+\)|keys.*/g });
  await admin.step('revoke the lease', `lease revoke ${lease}`);
  await admin.step('write', 'put shop/a 3');
  await admin.keys('keys without the lease', founders);
}
