/**
 * TokenReviews, SelfSubjectReviews and SubjectAccessReviews. They are created like objects, but not stored. The
 * response is the object with a status. Models kubernetes pkg/registry/{authentication,authorization}.
 */

import { timestampSeconds } from '../../../../base/time.ts';
import { type FieldError } from '../../../../kubernetes/api/field-error.ts';
import { type FieldRequirement, formatFieldSelector } from '../../../../kubernetes/api/selectors/field-selector.ts';
import { badRequest, invalidObject } from '../../../../kubernetes/api/status-errors.ts';
import { writeOptions } from '../../../../kubernetes/http/options.ts';
import {
  type AccessReviewSpec,
  ignoredSelectors,
  type ReviewedResource,
  validateAccessReview,
} from '../../../../kubernetes/kinds/accessreview/validate.ts';
import { dropSystemFields } from '../../../../kubernetes/kinds/object-meta-rules.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { staticUser } from '../../access/authentication.ts';
import { decide } from '../../access/authorization.ts';
import type { Attributes } from '../../access/rbac/rule.ts';
import { authenticateToken } from '../../access/tokens/authenticate-token.ts';
import { apiAudiencesOf } from '../../access/tokens/claims.ts';
import { bodyOf, type Call, decodeBodyAs } from '../../objects/calls/call.ts';
import { completeJson, type HandlerResult } from '../../objects/calls/handler-result.ts';
import type { User } from '../../objects/calls/user.ts';
import { entriesOfNew, setManagedFields, updateBy } from '../../objects/changes/field-ownership.ts';
import { awaitPermissions } from '../../objects/storage/await-bootstrap.ts';
import type { RequestEnvironment } from '../environment.ts';
import { placeInNamespace } from './create.ts';

interface ReviewSpec extends AccessReviewSpec {
  readonly token?: string;
  readonly audiences?: readonly string[];
  readonly namespace?: string;
}

export function* handleReview(environment: RequestEnvironment, call: Call): Flow<HandlerResult> {
  const options = writeOptions(call.request, 'CreateOptions');
  const { info } = call.served;
  const body = bodyOf(call);
  const object = decodeBodyAs(environment, call, info, body, options.fieldValidation);
  placeInNamespace(object, call.served, call.request.namespace);
  dropSystemFields(object);
  const entries = entriesOfNew(environment, call.served, object, updateBy(call, options.fieldManager, body));
  const spec = (object.spec ?? {}) as ReviewSpec;
  if (info.kind.endsWith('AccessReview')) refuseInvalid(call, validateAccessReview(info.kind, object.metadata, spec));
  const status = yield* statusOf(environment, call, spec);
  const { kind, apiVersion } = object;
  // These two are answered with new objects.
  if (info.kind === 'SelfSubjectRulesReview')
    return completeJson(201, { kind, apiVersion, metadata: {}, spec: {}, status });
  if (info.kind === 'SelfSubjectReview') {
    const metadata = { creationTimestamp: timestampSeconds(environment.stamp.wallMs) };
    return completeJson(201, { kind, apiVersion, metadata, status });
  }
  setManagedFields(object, entries);
  // Kubernetes keeps the parts of a TokenReview's status that the review does not decide.
  const sent = info.kind === 'TokenReview' ? { ...(object.status as object), authenticated: undefined } : {};
  return completeJson(201, { ...object, status: { ...sent, ...status } });
}

function* statusOf(environment: RequestEnvironment, call: Call, spec: ReviewSpec): Flow<object> {
  switch (call.served.info.resource) {
    case 'selfsubjectreviews':
      return { userInfo: userInfo(call.user) };
    case 'selfsubjectaccessreviews':
      return yield* decision(environment, call.user, spec);
    case 'subjectaccessreviews':
    case 'localsubjectaccessreviews':
      return yield* decision(environment, subjectOf(spec), spec);
    case 'selfsubjectrulesreviews':
      return yield* rulesStatus(environment, call, spec);
    default:
      return yield* tokenStatus(environment, spec);
  }
}

/** The error has no kind, as in Kubernetes. */
function refuseInvalid({ served }: Call, errors: readonly FieldError[]): void {
  if (errors.length > 0) throw invalidObject({ group: served.info.group, kind: '' }, '', errors);
}

function* decision(environment: RequestEnvironment, user: User, spec: ReviewSpec): Flow<object> {
  const { isAllowed, reason } = yield* decide(environment, user, attributesOf(spec));
  const evaluationError = ignoredSelectors(spec.resourceAttributes ?? {}).join('; ');
  return {
    allowed: isAllowed,
    ...(reason === '' ? {} : { reason }),
    ...(evaluationError === '' ? {} : { evaluationError }),
  };
}

function attributesOf({ resourceAttributes: asked, nonResourceAttributes }: ReviewSpec): Attributes {
  if (asked === undefined) {
    return { type: 'path', verb: nonResourceAttributes?.verb ?? '', path: nonResourceAttributes?.path ?? '' };
  }
  const { verb = '', group = '', resource = '', subresource = '', namespace = '', name = '' } = asked;
  return { type: 'resource', verb, group, resource, subresource, namespace, name, fieldSelector: selectorOf(asked) };
}

/**
 * Returns the field selector as text. Requirements that the text form cannot express are omitted, so they do not
 * restrict the review.
 */
function selectorOf({ fieldSelector: { rawSelector = '', requirements = [] } = {} }: ReviewedResource): string {
  if (rawSelector !== '') return rawSelector;
  const known = requirements.flatMap(({ key, operator, values: [value, ...others] = [] }): FieldRequirement[] =>
    value === undefined || others.length > 0 || !['In', 'NotIn'].includes(operator)
      ? []
      : [{ field: key, operator: operator === 'In' ? '=' : '!=', value }],
  );
  return formatFieldSelector({ requirements: known });
}

function subjectOf({ user = '', uid = '', groups, extra = {} }: ReviewSpec): User {
  return { name: user, uid, groups: groups ?? [], extra };
}

function userInfo({ name, uid = '', groups, extra = {} }: User): object {
  return {
    username: name,
    ...(uid === '' ? {} : { uid }),
    groups,
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
}

function* rulesStatus(environment: RequestEnvironment, call: Call, { namespace = '' }: ReviewSpec): Flow<object> {
  if (namespace === '') throw badRequest('no namespace on request');
  yield* awaitPermissions(environment);
  const held = environment.permissions.rulesOf(call.user, namespace);
  const { rules } = held;
  return {
    resourceRules: rules.filter((rule) => (rule.resources ?? []).length > 0),
    nonResourceRules: rules.filter((rule) => (rule.nonResourceURLs ?? []).length > 0),
    incomplete: false,
    ...(held.errors.length === 0 ? {} : { evaluationError: held.errors.join(', ') }),
  };
}

function* tokenStatus(environment: RequestEnvironment, { token = '', audiences }: ReviewSpec): Flow<object> {
  if (token === '') throw badRequest('token is required for TokenReview in authentication');
  const named = audiences ?? [];
  const asked = named.length > 0 ? named : apiAudiencesOf(environment.settings);
  const known = staticUser(environment.settings.tokens, token);
  const shared = asked.filter((audience) => apiAudiencesOf(environment.settings).includes(audience));
  if (known !== undefined && shared.length > 0)
    return { authenticated: true, user: userInfo(known), audiences: shared };
  const verified = yield* authenticateToken(environment, token, asked);
  if (verified === undefined) return { error: 'invalid bearer token' };
  return { authenticated: true, user: userInfo(verified.user), audiences: verified.audiences };
}
