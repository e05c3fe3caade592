/** The rules for creating and changing IngressClasses. Models kubernetes pkg/apis/networking/validation. */
import {
  child,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
  tooLong,
} from '../../api/field-error.ts';
import { setDefault } from '../../api/json/json.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import { validateReference } from '../ingress/reference.ts';
import type { IngressClass, IngressClassParameters } from '../ingress/types.ts';
import type { RestStrategy } from '../rest-strategy.ts';

const controllerBytesMax = 250;
const scopes = ['Cluster', 'Namespace'];

export const ingressClassStrategy: RestStrategy<IngressClass> = {
  hasGeneration: true,
  setDefaults({ spec }) {
    if (spec?.parameters !== undefined) setDefault(spec.parameters, 'scope', 'Cluster');
  },
  validate: ({ spec = {} }) => [
    ...validateController(spec.controller ?? '', 'spec.controller'),
    ...(spec.parameters === undefined ? [] : validateParameters(spec.parameters, 'spec.parameters')),
  ],
  validateUpdate: (next, old) =>
    checkedImmutable('spec.controller', next.spec?.controller ?? '', old.spec?.controller ?? ''),
};

function validateController(controller: string, path: string): FieldError[] {
  if (controller === '') return [required(path)];
  const errors = controller.length > controllerBytesMax ? [tooLong(path, controllerBytesMax)] : [];
  const [, domain = '', rest = ''] = /^([^/]*)\/(.*)$/s.exec(controller) ?? [];
  if (domain === '' || rest === '') {
    return [...errors, invalid(path, controller, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  }
  errors.push(...checkedName(path, domain, checkSubdomain));
  if (/^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/.test(rest)) return errors;
  const pattern = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
  return [...errors, invalid(path, rest, `Invalid path (regex used for validation is '${pattern}')`)];
}

function validateParameters(parameters: IngressClassParameters, path: string): FieldError[] {
  const { scope, namespace } = parameters;
  const errors = validateReference(parameters, path);
  const fieldPath = child(path, 'namespace');
  if (scope === undefined) errors.push(required(child(path, 'scope')));
  else if (!scopes.includes(scope)) errors.push(notSupported(child(path, 'scope'), scope, scopes));
  else if (scope === 'Cluster' && namespace !== undefined) {
    errors.push(forbiddenField(fieldPath, "`parameters.scope` is set to 'Cluster'"));
  } else if (scope === 'Namespace' && namespace === undefined) {
    errors.push(required(fieldPath, "`parameters.scope` is set to 'Namespace'"));
  } else if (namespace !== undefined) errors.push(...checkedName(fieldPath, namespace, checkLabel));
  return errors;
}
