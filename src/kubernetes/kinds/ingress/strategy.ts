/** The rules for creating and changing Ingresses. Models kubernetes pkg/apis/networking/validation. */

import { parseSloppyAddress } from '../../../base/ip-address.ts';
import { at, child, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import type { Mutable } from '../../api/json/json.ts';
import { checkPortName, checkPortNumber, checkSubdomain, checkWildcard } from '../../api/names.ts';
import { annotationsOf } from '../../api/object-meta.ts';
import { checkedLegacyAddress } from '../address-checks.ts';
import type { Features } from '../features/features.ts';
import { checkedName } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkServiceName } from '../service/strategy.ts';
import { validateBalancerHost } from '../service/validate.ts';
import { validateReference } from './reference.ts';
import { type Ingress, type IngressBackend, type IngressPath, ingressClassAnnotation } from './types.ts';

const pathTypes = ['Exact', 'ImplementationSpecific', 'Prefix'];
const misleading = ['//', '/./', '/../', '%2f', '%2F'];
const misleadingEnds = ['/..', '/.'];

export const ingressStrategy: RestStrategy<Ingress> = {
  hasGeneration: true,
  prepareForCreate(ingress) {
    (ingress as Mutable<Ingress>).status = { loadBalancer: {} };
  },
  validate: validateIngress,
  validateCreate(ingress) {
    const annotation = annotationsOf(ingress)[ingressClassAnnotation];
    const { ingressClassName } = ingress.spec ?? {};
    if (annotation === undefined || ingressClassName === undefined || annotation === ingressClassName) return [];
    const detail = 'must match `ingressClassName` when both are specified';
    return [invalid(`annotations.${ingressClassAnnotation}`, annotation, detail)];
  },
  validateStatusUpdate: ({ status }, _old, _write, features) =>
    (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = '', hostname = '' }, index) => {
      const fieldPath = at('status.loadBalancer.ingress', index);
      return [
        ...(ip === '' ? [] : checkedLegacyAddress(child(fieldPath, 'ip'), ip, features)),
        ...validateBalancerHost(hostname, child(fieldPath, 'hostname')),
      ];
    }),
};

function validateIngress({ spec = {} }: Ingress, features: Features): FieldError[] {
  const { defaultBackend, rules = [], tls = [], ingressClassName } = spec;
  const errors: FieldError[] = [];
  if (rules.length === 0 && defaultBackend === undefined) {
    errors.push(invalid('spec', null, 'either `defaultBackend` or `rules` must be specified'));
  }
  if (defaultBackend !== undefined) errors.push(...validateBackend(defaultBackend, 'spec.defaultBackend', features));
  for (const [index, { host = '', http }] of rules.entries()) {
    const fieldPath = at('spec.rules', index);
    if (host !== '') errors.push(...validateHost(host, child(fieldPath, 'host')));
    if (http !== undefined)
      errors.push(...validatePaths(http.paths ?? [], child(child(fieldPath, 'http'), 'paths'), features));
  }
  for (const [index, { hosts = [], secretName = '' }] of tls.entries()) {
    const fieldPath = at('spec.tls', index);
    for (const [each, host] of hosts.entries()) {
      errors.push(...checkedName(at(child(fieldPath, 'hosts'), each), host, nameCheckOf(host)));
    }
    if (secretName !== '') errors.push(...checkedName(child(fieldPath, 'secretName'), secretName, checkSubdomain));
  }
  if (ingressClassName === undefined) return errors;
  return [...errors, ...checkedName('spec.ingressClassName', ingressClassName, checkSubdomain)];
}

function nameCheckOf(host: string): typeof checkSubdomain {
  return host.includes('*') ? checkWildcard : checkSubdomain;
}

function validateHost(host: string, path: string): FieldError[] {
  const isAddress = parseSloppyAddress(host) !== undefined;
  const errors = isAddress ? [invalid(path, host, 'must be a DNS name, not an IP address')] : [];
  return [...errors, ...checkedName(path, host, nameCheckOf(host))];
}

function validatePaths(paths: readonly IngressPath[], path: string, features: Features): FieldError[] {
  if (paths.length === 0) return [required(path)];
  return paths.flatMap((each, index) => validatePath(each, at(path, index), features));
}

function validatePath(
  { path: text = '', pathType, backend }: IngressPath,
  path: string,
  features: Features,
): FieldError[] {
  if (pathType === undefined) return [required(child(path, 'pathType'), 'pathType must be specified')];
  const fieldPath = child(path, 'path');
  const errors: FieldError[] = [];
  if (!pathTypes.includes(pathType)) errors.push(notSupported(child(path, 'pathType'), pathType, pathTypes));
  else if (!text.startsWith('/') && (text !== '' || pathType !== 'ImplementationSpecific')) {
    errors.push(invalid(fieldPath, text, 'must be an absolute path'));
  }
  if (pathType === 'Exact' || pathType === 'Prefix') {
    const inside = misleading.filter((part) => text.includes(part)).map((part) => `must not contain '${part}'`);
    const atEnd = misleadingEnds.filter((part) => text.endsWith(part)).map((part) => `cannot end with '${part}'`);
    errors.push(...[...inside, ...atEnd].map((detail) => invalid(fieldPath, text, detail)));
  }
  return [...errors, ...validateBackend(backend ?? {}, child(path, 'backend'), features)];
}

function validateBackend({ service, resource }: IngressBackend, path: string, features: Features): FieldError[] {
  if (service !== undefined && resource !== undefined) {
    return [invalid(path, '', 'cannot set both resource and service backends')];
  }
  if (resource !== undefined) return validateReference(resource, child(path, 'resource'));
  if (service === undefined) return [invalid(path, '', 'resource or service backend is required')];
  const fieldPath = child(path, 'service');
  const { name = '', port = {} } = service;
  const errors =
    name === ''
      ? [required(child(fieldPath, 'name'))]
      : checkedName(child(fieldPath, 'name'), name, (text) => checkServiceName(text, features));
  const { name: portName = '', number = 0 } = port;
  if (portName !== '' && number !== 0) {
    errors.push(invalid(path, '', 'cannot set both port name & port number'));
  } else if (portName !== '') {
    errors.push(...checkedName(child(fieldPath, 'port.name'), portName, checkPortName));
  } else if (number === 0) errors.push(required(path, 'port name or number is required'));
  else
    errors.push(...checkPortNumber(number).map((detail) => invalid(child(fieldPath, 'port.number'), number, detail)));
  return errors;
}
