/** Applies the ValidatingAdmissionPolicies to a request. Models apiserver pkg/admission/plugin/policy/validating. */

import { utf8 } from '../../../../base/bytes.ts';
import { nameOf } from '../../../../kubernetes/api/object-meta.ts';
import { StatusError, type StatusReason } from '../../../../kubernetes/api/status.ts';
import { forbidden } from '../../../../kubernetes/api/status-errors.ts';
import type {
  AuditAnnotation,
  ValidatingAdmissionPolicy,
  Validation,
} from '../../../../kubernetes/kinds/admissionpolicy/types.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import type { AdmissionAttributes } from '../attributes.ts';
import type { AdmissionEnvironment } from '../environment.ts';
import { refusedName } from '../refused-name.ts';
import type { PolicyEvaluation } from './compiled-policy.ts';
import { type Invocation, invocationsOf, knownTo } from './invocations.ts';
import type { BoundPolicy } from './policies.ts';

type Bound = BoundPolicy<ValidatingAdmissionPolicy>;

/** A failed validation. An empty reason means Invalid. */
interface Violation {
  readonly message: string;
  readonly reason: string;
}

interface Denial extends Violation {
  readonly policy: string;
  /** Empty if the error is in the policy itself. */
  readonly binding: string;
}

const codes: Readonly<Record<string, number>> = { Forbidden: 403, RequestEntityTooLarge: 413, Invalid: 422 };
const messageBytesMax = 5 * 1024;

/** Throws StatusError when a policy denies the request. */
export function* validateByPolicies(environment: AdmissionEnvironment, attributes: AdmissionAttributes): Flow<void> {
  const policies = environment.policies.validating.all();
  if (policies.length === 0) return;
  const { invocations, misconfigured } = yield* invocationsOf(environment, attributes, policies);
  const denials = misconfigured
    .filter(({ bound }) => bound.spec.failurePolicy !== 'Ignore')
    .map(({ bound, binding, message }): Denial => {
      return { policy: nameOf(bound.policy), binding: binding === null ? '' : nameOf(binding), message, reason: '' };
    });
  for (const invocation of invocations) {
    const violations = yield* problemsOf(environment, attributes, invocation);
    denials.push(...actOn(environment, attributes, invocation, violations));
  }
  const [first] = denials;
  if (first !== undefined) throw refusal(attributes, first);
}

/** Performs the binding's validationActions for failed validations. Returns the failures that deny the request. */
function actOn(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  { bound, binding }: Invocation<Bound>,
  violations: readonly Violation[],
): readonly Denial[] {
  const policy = nameOf(bound.policy);
  const by = nameOf(binding);
  const actions = binding.spec?.validationActions ?? [];
  for (const { message } of violations) {
    if (actions.includes('Warn')) {
      const words = `Validation failed for ValidatingAdmissionPolicy '${policy}' with binding '${by}': ${message}`;
      attributes.warnings?.add(words);
    }
    if (actions.includes('Audit')) {
      environment.auditNotes.add(attributes, 'validation.policy.admission.k8s.io/validation_failure', {
        message,
        policy,
        binding: by,
        validationActions: [...actions],
      });
    }
  }
  return actions.includes('Deny') ? violations.map((violation) => ({ ...violation, policy, binding: by })) : [];
}

function* problemsOf(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  invocation: Invocation<Bound>,
): Flow<readonly Violation[]> {
  const { spec, compiled, policy } = invocation.bound;
  const known = yield* knownTo(environment, attributes, invocation);
  const onError = (message: string): readonly Violation[] =>
    spec.failurePolicy === 'Ignore' ? [] : [{ message, reason: '' }];
  const verdict = compiled.conditions.check(known);
  if (verdict.type === 'error') return onError(verdict.message);
  if (verdict.type === 'fails') return [];
  const evaluation = compiled.evaluation(known);
  const violations = (spec.validations ?? []).flatMap((validation) => {
    const outcome = evaluation.evaluate(validation.expression, ['bool']);
    if (outcome.type === 'error') return onError(outcome.message);
    if (outcome.value === true) return [];
    return [{ message: messageOf(evaluation, validation), reason: validation.reason ?? '' }];
  });
  for (const annotation of spec.auditAnnotations ?? []) {
    const noted = annotationOf(evaluation, annotation);
    if (noted.type === 'error') violations.push(...onError(noted.message));
    else if (noted.text !== '')
      environment.auditNotes.add(attributes, `${nameOf(policy)}/${annotation.key}`, noted.text);
  }
  return violations;
}

/**
 * Returns the message of a failed validation: the result of messageExpression if it is a single line, otherwise the
 * message, otherwise the failed expression.
 */
function messageOf(
  evaluation: PolicyEvaluation,
  { expression, message = '', messageExpression = '' }: Validation,
): string {
  const outcome =
    messageExpression === '' ? null : evaluation.evaluate(messageExpression, ['string'], { hasAuthorizer: false });
  const text = outcome?.type === 'value' && typeof outcome.value === 'string' ? outcome.value.trim() : '';
  if (text !== '' && !text.includes('\n') && utf8(text).length <= messageBytesMax) return text;
  return message.trim() || `failed expression: ${expression.trim()}`;
}

type Noted = { readonly type: 'text'; readonly text: string } | { readonly type: 'error'; readonly message: string };

function annotationOf(evaluation: PolicyEvaluation, { valueExpression }: AuditAnnotation): Noted {
  const outcome = evaluation.evaluate(valueExpression, ['string', 'null_type']);
  if (outcome.type === 'error') return outcome;
  return { type: 'text', text: typeof outcome.value === 'string' ? outcome.value.trim() : '' };
}

function refusal(attributes: AdmissionAttributes, { policy, binding, message, reason }: Denial): StatusError {
  const by = binding === '' ? '' : ` with binding '${binding}'`;
  const words = `ValidatingAdmissionPolicy '${policy}'${by} denied request: ${message}`;
  const { status } = forbidden(attributes.served.info, refusedName(attributes), words);
  const own = reason === '' ? 'Invalid' : reason;
  return new StatusError(codes[own] ?? 422, own as StatusReason, status.message ?? '', {
    ...status.details,
    causes: [{ message: words }],
  });
}
