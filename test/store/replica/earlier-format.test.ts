/**
 * Goal: a log of an earlier version is read completely. Method: each replica of the fixtures starts alone from its
 * folder, and all its keys are read.
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Replay, type ReplayStep } from '../../../actors/store/replay.ts';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { Random } from '../../../src/base/random.ts';
import type { StoreArgs } from '../../../src/cluster/actor-args/store.ts';
import { replicaIdOf } from '../../../src/cluster/topology/names.ts';
import type { DiskCommand, DiskEvent } from '../../../src/runtime/ports/disk-port.ts';
import { everyKey } from '../../../src/store/mvcc/key-range.ts';
import { rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import type { LogIndex, ReplicaId } from '../../../src/store/raft/message.ts';
import { Replica } from '../../../src/store/replica/replica.ts';
import type { ReplicaStart } from '../../../src/store/replica/replica-start.ts';
import type { RequestHandle, StoreReply } from '../../../src/store/replica/store-request.ts';
import { contentsOf, unpack } from '../../support/fixtures/data-directories/directories.ts';

const timing = { electionTicks: 30, heartbeatTicks: 5 };

/** Answers what only reads. */
function respond(folder: string, command: DiskCommand): DiskEvent {
  const { id } = command;
  if (command.type === 'list') return { type: 'listed', id, files: readdirSync(folder) };
  if (command.type !== 'read') return { type: 'done', id };
  const isThere = readdirSync(folder).includes(command.file);
  return { type: 'read', id, bytes: isThere ? readFileSync(join(folder, command.file)) : null };
}

function recover(folder: string, id: ReplicaId, clusterId: string): ReplicaStart {
  const intent = { type: 'resume' } as const;
  const args: StoreArgs = {
    clusterId,
    id,
    peers: [],
    intent,
    timing,
    tickMs: 10,
    folder,
    isDurable: true,
    retentionMs: 0,
  };
  const replay = new Replay(args);
  let step: ReplayStep = replay.begin();
  while (step.type === 'reading') step = replay.take(respond(folder, step.command));
  if (step.type === 'refused') throw new Error(step.reason);
  expect(step.cut).toBeNull();
  return step.start;
}

/** All that stands in the log counts as committed, so that it is applied without other replicas. */
function contentsIn(start: ReplicaStart, id: ReplicaId, clusterId: string): object {
  if (start.type !== 'replayed') throw new Error(start.type);
  const commit = (start.log.entries.at(-1)?.index ?? start.log.snapshot.index) as LogIndex;
  const log = { ...start.log, hardState: { ...start.log.hardState, commit } };
  const random = new Random(1);
  const replica = new Replica({
    id,
    clusterId,
    start: { ...start, log },
    random,
    timing,
    tickMs: 10,
    nowMs: 0 as MonotonicMs,
  });
  const replies: StoreReply[] = [];
  const run = (): boolean => {
    const effects = replica.takeEffects();
    for (const effect of effects) {
      if (effect.type === 'persist') replica.persisted(effect.number);
      else if (effect.type === 'reply') replies.push(effect.reply);
    }
    return effects.length > 0;
  };
  while (run());
  replica.request(1 as RequestHandle, { type: 'range', query: rangeQuery(everyKey), serializable: true });
  run();
  const [reply] = replies;
  if (reply?.type !== 'range') throw new Error(`${reply?.type} in answer to a range`);
  const entries = reply.keyValues.map(({ key, value, createRevision, modRevision }) => {
    const digest = createHash('sha256').update(value).digest('hex').slice(0, 16);
    return [key, `${createRevision} ${modRevision} ${digest}`];
  });
  const { keyspace, leases } = replica;
  const hashes = [keyspace.hash, leases.hash];
  return { revision: reply.revision, leases: leases.size, hashes, keys: Object.fromEntries(entries) };
}

test.for(['one', 'three', 'quota', 'nodes', 'shop', 'learner', 'ranges', 'overfull', 'reserve'] as const)(
  'the logs of directory %s decode as in the version that wrote them',
  async (name) => {
    const folder = await unpack(name);
    try {
      const { clusterId } = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8')) as { clusterId: string };
      const { revision, keys, leases = expect.any(Number), hashes = expect.any(Array) } = contentsOf(name);
      const masters = readdirSync(folder).filter((file) => file.startsWith('master-'));
      expect(masters).toHaveLength(name === 'one' ? 1 : 3);
      for (const master of masters) {
        const id = replicaIdOf(master);
        const start = recover(join(folder, master), id, clusterId);
        expect(contentsIn(start, id, clusterId)).toEqual({ revision, keys, leases, hashes });
      }
    } finally {
      rmSync(folder, { recursive: true });
    }
  },
);
