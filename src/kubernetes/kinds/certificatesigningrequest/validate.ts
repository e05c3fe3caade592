/**
 * Validates CertificateSigningRequests. The content of the certificate request is checked when it is signed.
 * Models kubernetes pkg/apis/certificates/validation.
 */

import { decodeBase64 } from '../../../base/base64.ts';
import { utf8Text } from '../../../base/bytes.ts';
import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
  tooLong,
} from '../../api/field-error.ts';
import { checkLabel, checkSubdomain } from '../../api/names.ts';
import type { CertificateSigningRequest } from './types.ts';

/** The valid usages of a certificate, in ascending order. */
const knownUsages: readonly string[] = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];
const secondsMin = 600;
const legacySigner = 'kubernetes.io/legacy-unknown';
const domainMax = 253;
const signerNameMax = 571;
const finalTypes = ['Approved', 'Denied', 'Failed'];
const requestBlock = /-----BEGIN CERTIFICATE REQUEST-----[\s\S]+-----END CERTIFICATE REQUEST-----/;
const certificateBlock = /-----BEGIN CERTIFICATE-----[\s\S]+-----END CERTIFICATE-----/;
const otherBlock = /^-----BEGIN (?!CERTIFICATE-)([A-Z\d ]{1,64})-----/m;

export function validateRequest({ spec, status }: CertificateSigningRequest): FieldError[] {
  const { request = '', usages = [], signerName = '', expirationSeconds: seconds } = spec ?? {};
  const errors: FieldError[] = [];
  if (!requestBlock.test(utf8Text(decodeBase64(request)))) {
    errors.push(invalid('spec.request', spec?.request ?? null, 'PEM block type must be CERTIFICATE REQUEST'));
  }
  if (usages.length === 0) errors.push(required('spec.usages'));
  const duplicateUsages = duplicatesIn(usages);
  for (const [index, usage] of usages.entries()) {
    const path = at('spec.usages', index);
    if (!knownUsages.includes(usage)) errors.push(notSupported(path, usage, knownUsages));
    if (duplicateUsages.has(index)) errors.push(duplicate(path, usage));
  }
  errors.push(...validateSigner(signerName));
  if (seconds !== undefined && seconds < secondsMin) {
    const detail = `may not specify a duration less than ${secondsMin} seconds (10 minutes)`;
    errors.push(invalid('spec.expirationSeconds', seconds, detail));
  }
  return errors.concat(validateConditions(status?.conditions ?? []));
}

function validateSigner(name: string): FieldError[] {
  const path = 'spec.signerName';
  if (name === '') return [required(path)];
  if (name === legacySigner) return [invalid(path, name, 'the legacy signerName is not allowed via this API version')];
  const [domain = '', signer, ...rest] = name.split('/');
  if (signer === undefined || rest.length > 0) {
    return [invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];
  }
  const errors = domain.length > domainMax ? [tooLong(path, domainMax)] : [];
  errors.push(...validateLabels(domain, checkLabel));
  if (!domain.includes('.')) {
    errors.push(invalid(path, domain, 'should be a domain with at least two segments separated by dots'));
  }
  errors.push(...validateLabels(signer, checkSubdomain));
  return name.length > signerNameMax ? [...errors, tooLong(path, signerNameMax)] : errors;
}

/** Reports the first wrong label in one half of a signer's name. */
function validateLabels(half: string, check: (label: string) => readonly string[]): FieldError[] {
  const wrong = half.split('.').find((label) => check(label).length > 0);
  if (wrong === undefined) return [];
  const intro = `validating label ${JSON.stringify(wrong)}`;
  return check(wrong).map((problem) => invalid('spec.signerName', half, `${intro}: ${problem}`));
}

function validateConditions(
  conditions: NonNullable<NonNullable<CertificateSigningRequest['status']>['conditions']>,
): FieldError[] {
  const path = 'status.conditions';
  const errors: FieldError[] = [];
  const types = conditions.map(({ type }) => type);
  const duplicateTypes = duplicatesIn(types);
  for (const [index, { type = '', status }] of conditions.entries()) {
    const fieldPath = at(path, index);
    if (type === '') errors.push(required(child(fieldPath, 'type')));
    const allowed = finalTypes.includes(type) ? ['True'] : ['False', 'True', 'Unknown'];
    if (((status as string | undefined) ?? '') === '') errors.push(required(child(fieldPath, 'status')));
    else if (!allowed.includes(status)) errors.push(notSupported(child(fieldPath, 'status'), status, allowed));
    if (duplicateTypes.has(index)) errors.push(duplicate(child(fieldPath, 'type'), type));
  }
  if (!types.includes('Approved') || !types.includes('Denied')) return errors;
  const later = types.slice(Math.max(types.indexOf('Approved'), types.indexOf('Denied')));
  for (const type of later.filter((each) => each === 'Approved' || each === 'Denied')) {
    errors.push(invalid(path, type, 'Approved and Denied conditions are mutually exclusive'));
  }
  return errors;
}

/**
 * Validates a change of the status. With `isVerdict`, the write comes from an approver. Otherwise it comes from a
 * signer, who can set the certificate once.
 */
export function validateStatusChange(
  next: CertificateSigningRequest,
  old: CertificateSigningRequest,
  isVerdict: boolean,
): FieldError[] {
  const path = 'status.conditions';
  const errors: FieldError[] = [];
  for (const type of finalTypes) {
    const [after = 0, before = 0] = [next, old].map(
      ({ status }) => status?.conditions?.filter((each) => each.type === type).length,
    );
    const quoted = JSON.stringify(type);
    if (after < before) errors.push(forbiddenField(path, `updates may not remove a condition of type ${quoted}`));
    else if (after > before && !isVerdict && type !== 'Failed') {
      errors.push(forbiddenField(path, `updates may not add a condition of type ${quoted}`));
    }
  }
  const { certificate: issued = '' } = old.status ?? {};
  const { certificate = '' } = next.status ?? {};
  if (certificate === issued) return errors;
  if (isVerdict) errors.push(forbiddenField('status.certificate', 'updates may not set certificate content'));
  else if (issued !== '') {
    errors.push(forbiddenField('status.certificate', 'updates may not modify existing certificate content'));
  }
  const detail = certificate === '' ? null : chainProblem(utf8Text(decodeBase64(certificate)));
  return detail === null ? errors : [...errors, invalid('status.certificate', '<certificate data>', detail)];
}

function chainProblem(text: string): string | null {
  const other = otherBlock.exec(text)?.[1];
  if (other !== undefined) return `only CERTIFICATE PEM blocks are allowed, found "${other}"`;
  return certificateBlock.test(text) ? null : 'must contain at least one CERTIFICATE PEM block';
}
