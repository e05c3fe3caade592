/**
 * Describes the arguments of each method of `cluster.api`, so that `checkCalls` can validate them at run time.
 * `rejects` and `emits` say how a method reports an invalid argument: through its Promise or through its Observable.
 */
import {
  type Check,
  callback,
  either,
  listOf,
  number,
  object,
  oneOf,
  text,
  trueOrFalse,
} from '../../base/argument-checks.ts';
import { argumentChecks } from '../../kubernetes/client/operations.ts';
import { requestForResource } from '../../kubernetes/protocol/request-check.ts';
import { callOptions, emits, rejects, textOptions } from '../../runtime/spawned/checked-calls.ts';

const { reference, resource, typedObject, patch } = argumentChecks;
const watchOptions = textOptions('namespace', 'selector', 'name', 'fieldSelector');
const manifest = either('a path, a URL, YAML, bytes or objects', text(), (value) =>
  typeof value === 'object' && value !== null ? null : { at: '', expected: '', value },
);

/** Accepts `timeoutMs`, and options of these names that are strings. */
function requestOptions(...names: readonly string[]): Check {
  return callOptions({ ...Object.fromEntries(names.map((name) => [name, text()])), timeoutMs: number });
}

export const apiCalls = {
  get: rejects({ reference, options: requestOptions('namespace', 'resourceVersion') }),
  list: rejects({ resource, options: requestOptions('namespace', 'selector', 'resourceVersion') }),
  create: rejects({ object: typedObject, options: requestOptions('namespace') }),
  update: rejects({ object: typedObject, options: requestOptions('namespace', 'subresource') }),
  patch: rejects({ reference, patch, options: requestOptions('namespace', 'subresource', 'type') }),
  retryOnConflict: rejects({ attempt: callback }),
  scale: rejects({ reference, replicas: number, options: requestOptions('namespace') }),
  delete: rejects({ reference, options: callOptions({ namespace: text(), body: object(), timeoutMs: number }) }),
  referenceOf: rejects({ reference, options: requestOptions() }),
  evict: rejects({ pod: text('the name of a pod'), options: requestOptions('namespace', 'uid') }),
  apply: rejects({
    manifest,
    options: callOptions({
      namespace: text(),
      validate: oneOf('strict', 'warn', 'ignore'),
      skipKinds: listOf(text('a kind')),
      timeoutMs: number,
    }),
  }),
  watch: emits({ resource, options: watchOptions }),
  watch$: emits({
    resource,
    options: callOptions({
      namespace: text(),
      selector: text(),
      name: text(),
      fieldSelector: text(),
      emitSynced: trueOrFalse,
    }),
  }),
  stream: emits({ request: object('a request') }),
  open: emits({ request: requestForResource }),
  request: rejects({ request: object('a request'), options: requestOptions() }),
  send: rejects({ request: object('a request'), options: requestOptions() }),
} as const;
