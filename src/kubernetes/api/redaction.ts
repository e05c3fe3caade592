/**
 * Removes the values of Secrets and ConfigMaps from API objects and error messages before they appear in diagnostics,
 * such as logs, reports and the output of the CLI's `why` command.
 */
import type { Status, StatusCause } from './status.ts';

export const redacted = '<redacted>';

const valueFields: ReadonlySet<string> = new Set(['data', 'stringData']);
/** This annotation repeats the whole object. */
const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';
/** Matches an admission denial up to the text that the webhook or policy supplied, which might quote a value. */
const denial = /^(.*?(?:admission webhook "[^"]*" denied the request|(?:olicy .*?) denied request)).*$/s;

type Tree = Readonly<Record<string, unknown>>;

export function hasConfidentialValues({
  group,
  resource,
}: {
  readonly group: string;
  readonly resource: string;
}): boolean {
  return group === '' && (resource === 'secrets' || resource === 'configmaps');
}

/** Returns a Secret with its keys, but without their values. Returns anything else unchanged. */
export function redactSecret<Value>(value: Value): Value {
  // The items of a list have no kind. Of the objects with data, only Secrets have a type.
  const isSecret = isTree(value) && (value['kind'] === 'Secret' || (value['kind'] === undefined && 'type' in value));
  if (!isSecret || !isTree(value['metadata'])) return value;
  const metadata = mapFields(value['metadata'], (name, inner) =>
    name === 'annotations' ? mapFields(inner, (key, text) => (key === lastApplied ? redacted : text)) : inner,
  );
  return mapFields({ ...value, metadata }, (name, inner) =>
    valueFields.has(name) ? mapFields(inner, () => redacted) : inner,
  ) as Value;
}

/** Redacts the patched object that a patch error quotes, because it contains all existing values. */
export function withoutPatchedObject(status: Status): Status {
  const [cause, ...others] = status.details?.causes ?? [];
  if (cause?.field !== 'patch' || cause.message === undefined) return status;
  const message = cause.message.replace(/^Invalid value: "(?:[^"\\]|\\.)*"/s, `Invalid value: ${redacted}`);
  return {
    ...status,
    message: (status.message ?? '').replace(cause.message, () => message),
    details: { ...status.details, causes: [{ ...cause, message }, ...others] },
  };
}

/** Returns the message of a refusal of a Secret or ConfigMap, without the parts that can quote a value. */
export function redactedMessage({ message = '', reason = '', code, details }: Status): string {
  const [, denied] = denial.exec(message) ?? [];
  if (denied !== undefined) return denied;
  // The API server's own refusals of these kinds name quotas, namespaces and objects only.
  if (code === 403 || code === 404 || code === 409) return message;
  const causes = (details?.causes ?? []).flatMap(causeText);
  return causes.length === 0 ? reason : causes.join(', ');
}

function causeText({ field, reason, message = '' }: StatusCause): readonly string[] {
  if (field === undefined) return [];
  const hasNoValue =
    reason === 'FieldValueForbidden' || reason === 'FieldValueRequired' || reason === 'FieldValueTooLong';
  const [problem = ''] = /illegal base64 data|unknown field "[^"]*"/.exec(field === 'patch' ? message : '') ?? [];
  return [`${field}: ${hasNoValue ? message : problem || 'Invalid value'}`];
}

function mapFields(value: unknown, change: (name: string, inner: unknown) => unknown): unknown {
  if (!isTree(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, change(name, inner)]));
}

function isTree(value: unknown): value is Tree {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
