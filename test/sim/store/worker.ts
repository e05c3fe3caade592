/** A client that reads, writes, swaps and deletes keys, reads old states, compacts, and moves the leadership. */

import { utf8 } from '../../../src/base/bytes.ts';
import { type Flow, sleep } from '../../../src/runtime/actor/flow.ts';
import { prefixRange, singleKey } from '../../../src/store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../../src/store/mvcc/key-value.ts';
import { type Compare, type Operation, putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import type { StoreRequest } from '../../../src/store/replica/store-request.ts';
import { type ClientContext, request } from './client.ts';

export function* work(context: ClientContext, id: string): Flow<void> {
  const { random, swarm } = context;
  /** The last version of each key that this client has read. */
  const seen = new Map<string, KeyValue | undefined>();
  for (let number = 1; !context.isOver(); number += 1) {
    const key = `key/${random.integer(1, swarm.keys)}`;
    const reply = yield* request(context, drawRequest(context, key, `${id}-${number}`, seen.get(key)));
    const [result] = reply?.type === 'transaction' ? reply.results : [];
    const read = result?.type === 'range' ? result.range : reply?.type === 'range' ? reply : null;
    if (read !== null)
      seen.set(
        key,
        read.keyValues.find((each) => each.key === key),
      );
    yield* sleep(random.fraction() * swarm.thinkMaxMs);
  }
}

function drawRequest(
  { random, swarm, evidence }: ClientContext,
  key: string,
  text: string,
  seen?: KeyValue,
): StoreRequest {
  const back = (revisions: number): Revision => Math.max(1, evidence.knownRevision - revisions) as Revision;
  if (random.chance(swarm.compactChance)) return { type: 'compact', revision: back(random.pick([0, 5, 30])) };
  if (random.chance(0.005)) return { type: 'transferLeadership', to: random.integer(1, swarm.replicas) as ReplicaId };
  const range = singleKey(key);
  const get = { type: 'range', query: rangeQuery(range) } as const;
  const draw = random.fraction();
  if (draw < 0.25) return { ...get, serializable: false };
  if (draw < 0.5) {
    const revision = (random.chance(0.35) ? back(random.integer(0, 40)) : 0) as Revision;
    const query = rangeQuery(prefixRange('key/'), { revision, limit: random.pick([0, 0, 2]) });
    return { type: 'range', query, serializable: random.chance(0.5) };
  }
  const put = putOperation(key, utf8(text));
  const unchanged: Compare =
    seen !== undefined && random.chance(0.5)
      ? { type: 'value', range, operator: '=', operand: seen.value }
      : { type: 'modRevision', range, operator: '=', operand: seen?.modRevision ?? 0 };
  const writes: Operation[][] = [[put], [put], [put, putOperation(`${key}/pair`, utf8(text))]];
  const success = random.pick([...writes, [{ type: 'deleteRange', range, previous: false } as const]]);
  return {
    type: 'transaction',
    transaction: { compares: random.chance(0.3) ? [unchanged] : [], success, failure: [get] },
  };
}
