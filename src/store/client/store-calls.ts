/** Validators for the arguments that the user passes to the methods of `StoreClient`. */
import {
  anything,
  bytes,
  callback,
  either,
  exactly,
  fields,
  number,
  object,
  optional,
  text,
} from '../../base/argument-checks.ts';
import { emits, callOptions as options, rejects } from '../../runtime/spawned/checked-calls.ts';

const requestFields = { timeoutMs: number, replica: text('the path of a replica such as "master-0/store"') };
const requestOptions = options(requestFields);
const key = text('a key');
const lease = number;
const range = either(
  'a prefix or a range { start, end }',
  text(),
  fields({ start: text(), end: either('a string or null', text(), exactly(null)) }),
);

export const storeCalls = {
  get: rejects({ key, options: requestOptions }),
  range: rejects({ range, options: requestOptions }),
  put: rejects({
    key,
    value: either('a string or a Uint8Array', text(), bytes),
    options: options({ lease, ...requestFields }),
  }),
  update: rejects({ key, change: callback, options: requestOptions }),
  delete: rejects({ key, options: requestOptions }),
  transaction: rejects({ transaction: object(), options: requestOptions }),
  grantLease: rejects({ ttlSeconds: number, options: requestOptions }),
  revokeLease: rejects({ id: lease, options: requestOptions }),
  keepLease: rejects({ id: lease, options: requestOptions }),
  revision: rejects({ options: requestOptions }),
  watch: emits({
    range,
    fromRevision: optional(number),
    options: requestOptions,
  }),
  request: rejects({ request: object(), expected: anything, options: requestOptions }),
} as const;
