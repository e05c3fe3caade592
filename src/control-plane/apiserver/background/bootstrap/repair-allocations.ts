/**
 * Reserves the cluster IPs and node ports of Services that a real kube-apiserver has written to the same etcd.
 * kube-apiserver records its allocations under other keys, so without this step, new Services could get the same
 * addresses. Models pkg/registry/core/service/ipallocator/controller/repairip.go.
 */
import { utf8 } from '../../../../base/bytes.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { singleKey } from '../../../../store/mvcc/key-range.ts';
import { putOperation } from '../../../../store/mvcc/transaction.ts';
import { allocationsOf } from '../../objects/storage/allocation.ts';
import { transact } from '../../objects/storage/store-client.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';

export function* repairAllocations(environment: RequestEnvironment): Flow<void> {
  const { cache, catalog } = environment;
  const { stored } = catalog.mustServe({ group: '', version: 'v1', resource: 'services' });
  for (const { key, object, revision } of cache.entriesOf(stored)) {
    const missing = allocationsOf(stored, object).filter((allocation) => !cache.isAllocated(allocation));
    if (missing.length === 0) continue;
    yield* transact(environment, {
      compares: [{ type: 'modRevision', range: singleKey(key), operator: '=', operand: revision }],
      success: missing.map((allocation) => putOperation(allocation, utf8(key))),
      failure: [],
    });
  }
}
