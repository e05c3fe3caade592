/** The work of `why` grows about as the history of the object does. The test counts reads instead of measuring time. */
import { expect, test } from 'vitest';
import { WriteHistory } from '../../../src/control-plane/apiserver/objects/storage/write-history.ts';
import type { RequestEnvironment } from '../../../src/control-plane/apiserver/requests/environment.ts';
import { evidenceOf } from '../../../src/control-plane/apiserver/requests/why/cluster-evidence.ts';
import { explain } from '../../../src/control-plane/why/why.ts';
import type { RememberedWrite } from '../../../src/kubernetes/protocol/apiserver.ts';

const place = { group: '', resource: 'pods', namespace: 'default', name: 'a' };
const catalog = { stored: () => [], mustServe: () => ({}) };
const environment = { catalog, memory: new WriteHistory(), stamp: { wallMs: 0 } } as unknown as RequestEnvironment;
const unknown = { type: 'unknown' } as const;
const common = {
  asker: '',
  controllers: unknown,
  scheduler: unknown,
  controllerNames: null,
  hasStore: true,
  silent: [],
};

/** Edits and changes of the status alternate, and each is a reaction to the two writes before it. */
function countReads(length: number): number {
  let reads = 0;
  const writes = Array.from(
    { length },
    (_, index): RememberedWrite => ({
      ...place,
      get revision() {
        reads += 1;
        return index + 3;
      },
      wallMs: index,
      action: 'changed',
      subresource: '',
      user: 'jane',
      userAgent: '',
      changes: [{ path: index % 2 === 0 ? 'spec.count' : 'status.count' }],
      because: { revisions: [index + 1, index + 2] },
    }),
  );
  expect(explain(evidenceOf(environment, { writes, ...common }), place, null, null).steps).toHaveLength(length / 2);
  return reads;
}

test('eight times the history takes less than sixteen times the work', () => {
  expect(countReads(4_000)).toBeLessThan(16 * countReads(500));
});
