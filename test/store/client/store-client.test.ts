/** The client of the store when its time runs out. */
import { expect, test } from 'vitest';
import type { Bridge } from '../../../src/cluster/fabric/bridge.ts';
import type { Fabric } from '../../../src/runtime/fabric/fabric.ts';
import { StoreClient } from '../../../src/store/client/store-client.ts';
import { definiteError } from '../../../src/store/replica/store-error.ts';

test('no request is sent after a backoff overruns the deadline', async () => {
  let nowMs = 0;
  const timeouts: number[] = [];
  const error = definiteError('noLeader', 'nobody answers');
  const bridge = {
    ask: async (_to: string, _body: object, timeoutMs: number) => {
      timeouts.push(timeoutMs);
      return { type: 'reply', reply: { type: 'failed', error } };
    },
  };
  const fabric = {
    monotonicMs: () => nowMs,
    drive: <T>(promise: Promise<T>) => promise,
    sleep: async () => {
      nowMs += 150;
    },
  };
  const client = new StoreClient(bridge as unknown as Bridge, fabric as unknown as Fabric, () => ['master-0/store']);
  await expect(client.get('a', { timeoutMs: 100 })).rejects.toMatchObject({ code: 'noLeader' });
  expect(timeouts).toEqual([100]);
});
