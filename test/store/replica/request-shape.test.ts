/** Requests that do not have the promised form are refused, and the replica serves all others as before. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { everyKey, singleKey } from '../../../src/store/mvcc/key-range.ts';
import { putOperation, rangeQuery } from '../../../src/store/mvcc/transaction.ts';
import { requestProblem, watchProblem } from '../../../src/store/replica/request-shape.ts';
import type { StoreRequest } from '../../../src/store/replica/store-request.ts';
import { StoreGroup } from './store-group.ts';

const put = putOperation('key', utf8('value'));
const transaction = (change: object): object => ({
  type: 'transaction',
  transaction: { compares: [], success: [], failure: [], ...change },
});
const compare = { type: 'version', range: singleKey('key'), operator: '=', operand: 0 };

const malformed: readonly (readonly [unknown, string])[] = [
  [undefined, 'a request must be an object with a type, not undefined'],
  [{ type: 'nonsense' }, 'there is no request of the type "nonsense"'],
  [{ type: 'range', query: {} }, 'a range must be { start, end }, not undefined'],
  [
    { type: 'range', query: rangeQuery({ prefix: 'a' } as never) },
    'a range must be { start, end }, not {"prefix":"a"}',
  ],
  [{ type: 'range', query: { ...rangeQuery(everyKey), revision: 1.5 } }, 'a revision must be a non-negative integer'],
  [{ type: 'transaction', transaction: { success: [put] } }, 'the compares of a transaction must be a list'],
  [transaction({ failure: undefined }), 'the field failure of a transaction must be a list'],
  [transaction({ success: [{ type: 'delete' }] }), 'there is no operation of the type "delete"'],
  [transaction({ success: [{ ...put, key: 'ключ' }] }), "use Buffer.from(key).toString('latin1')"],
  [transaction({ failure: [{ ...put, value: 'text' }] }), 'a value must be a Uint8Array, not "text"'],
  [transaction({ compares: [{ ...compare, operator: '==' }] }), 'the operator of a compare must be =, !=, < or >'],
  [transaction({ compares: [{ ...compare, type: 'value' }] }), 'the operand of a compare must be a Uint8Array, not 0'],
  [transaction({ success: [transaction({ success: [null] })] }), 'an operation must be an object, not null'],
  [{ type: 'leaseRevoke', id: 'x' }, 'a lease must be a non-negative integer, not "x"'],
  [{ type: 'compact', revision: -1 }, 'a revision must be a non-negative integer, not -1'],
  [{ type: 'memberAdd', replica: -5, learner: false }, 'a replica must be a non-negative integer, not -5'],
];

test('each malformed request is refused with the expected form, and harms no other client', () => {
  const group = new StoreGroup({ seed: 1, replicas: 1 });
  group.untilLeader();
  for (const [request, message] of malformed) {
    const reply = group.call(1, request as StoreRequest);
    const error = { code: 'invalidRequest', definite: true, message: expect.stringContaining(message) };
    expect(reply).toMatchObject({ type: 'failed', error });
  }
  expect(group.call(1, transaction({ compares: [compare], success: [put] }) as StoreRequest)).toMatchObject({
    type: 'transaction',
    succeeded: true,
  });
});

test('well-formed requests are accepted', () => {
  const nested = transaction({ success: [{ type: 'deleteRange', range: everyKey, previous: true }] });
  expect(requestProblem(transaction({ success: [put, nested] }) as StoreRequest)).toBeNull();
  expect(watchProblem({ range: everyKey, startRevision: 0 as never })).toBeNull();
  expect(watchProblem({ range: { prefix: 'a' }, startRevision: 0 } as never)).toContain(
    'a range must be { start, end }',
  );
});
