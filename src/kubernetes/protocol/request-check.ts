/**
 * Checks that a request to an API server has the form that its TypeScript type promises. The user's programs can build
 * requests themselves, and a malformed request would otherwise crash the API server for all its clients.
 */
import {
  bytes,
  type Check,
  describeProblem,
  either,
  fields,
  listOf,
  number,
  object,
  oneOf,
  optional,
  recordOf,
  text,
  trueOrFalse,
} from '../../base/argument-checks.ts';

const nothing: Check = (value) => (value === null ? null : { at: '', expected: 'null', value });

function orNull(check: Check): Check {
  return (value) => (value === null ? null : check(value));
}

const named = fields({ type: text(), user: text(), groups: listOf(text()) });
const namedType = fields({ type: oneOf('certificate', 'component') });
const credentials = either(
  'the credentials of a user, such as { type: "component", user: "ann", groups: [] }',
  fields({ type: oneOf('bearer'), token: text() }),
  fields({ type: oneOf('anonymous') }),
  (value) => namedType(value) ?? named(value),
);
const query = {
  parameters: recordOf(text(), 'an object with texts'),
  repeated: optional(recordOf(listOf(text()))),
  credentials,
  impersonation: optional(
    fields({ user: text(), uid: text(), groups: listOf(text()), extra: recordOf(listOf(text())) }),
  ),
  auditHeaders: optional(fields({ id: text(), forwardedFor: text(), realIp: text() })),
  replyBytesMax: optional(number),
  auditId: optional(text()),
  sent: optional(fields({ method: text(), target: text(), headers: object() })),
};
const body = fields({
  encoding: oneOf('json', 'yaml', 'protobuf'),
  patch: either('the type of a patch or null', nothing, oneOf('json', 'merge', 'strategic', 'apply')),
  bytes,
});
const verbs = ['create', 'delete', 'deletecollection', 'get', 'list', 'options', 'patch', 'update', 'watch'];
const resourceRequest = fields({
  verb: oneOf(...verbs),
  group: text(),
  version: text(),
  resource: text(),
  subresource: text(),
  namespace: text(),
  name: text(),
  subpath: optional(text()),
  output: oneOf('object', 'lean', 'table', 'metadata', 'leanMetadata'),
  body: orNull(body),
  userAgent: text(),
  fence: orNull(fields({ key: text(), createRevision: number })),
  uid: optional(text()),
  patienceMs: optional(number),
  because: optional(fields({ revisions: listOf(number), failure: optional(text()), hasWaited: optional(trueOrFalse) })),
  ...query,
});
const pathRequest = fields({
  verb: optional(text()),
  path: text('a path such as /version'),
  accept: text(),
  userAgent: optional(text()),
  ifNoneMatch: optional(text()),
  ...query,
});
const typed = fields({ type: oneOf('resource', 'nonResource') }, 'a request with the type "resource" or "nonResource"');
const typedAsResource = fields({ type: oneOf('resource') }, 'a request with the type "resource"');

/** Accepts a request for a resource or for a path. */
export const anyRequest: Check = (value) => {
  const problem = typed(value);
  if (problem !== null) return problem;
  return ((value as { readonly type: string }).type === 'resource' ? resourceRequest : pathRequest)(value);
};

/** Accepts a request for a resource. */
export const requestForResource: Check = (value) => typedAsResource(value) ?? resourceRequest(value);

/** Returns what is wrong with the form of a request, or null. */
export function requestProblem(request: unknown, check: Check = anyRequest): string | null {
  const problem = check(request);
  return problem === null ? null : describeProblem('the request', problem);
}
