/**
 * Reconciles one CertificateSigningRequest. Once it is approved, it gets a certificate or the condition `Failed`. The
 * signature needs I/O, so `orderOf` describes the certificate, the controller actor has it signed, and
 * `reconcileSigning` writes the result.
 */

import { assert } from '../../../base/assert.ts';
import { decodeBase64, encodeBase64 } from '../../../base/base64.ts';
import type { WallMs } from '../../../base/brand.ts';
import { utf8, utf8Text } from '../../../base/bytes.ts';
import { timestampSeconds } from '../../../base/time.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { CertificateOrder } from '../../../kubernetes/ports/certificate-port.ts';
import type { ReconcileContext } from '../controller.ts';
import { nothingToDo, type Plan, plan, update } from '../plan.ts';
import { signingRequestResource } from '../resources.ts';
import { isOwnSigner, machineSigner, problemOf } from './signers.ts';
import { extendedKeyUsageOf, keyUsageOf } from './usages.ts';

/** The longest and default lifetime of a certificate. Machines do not renew theirs. */
const lifetimeMaxSeconds = 365 * 24 * 60 * 60;
const machineLifetimeSeconds = 10 * lifetimeMaxSeconds;
const lifetimeMinSeconds = 10 * 60;
/** Certificates are valid from an earlier time, because other machines' clocks may be slow. */
const backdateMs = 5 * 60 * 1_000;
/** For shorter lifetimes the backdate is added, so that the certificate is not valid for less time than requested. */
const shortSeconds = 8 * 60 * 60;
/** The time until a request is tried again if the key of the authority could not be read. */
export const keyRetryMs = 5_000;

/** Returns the certificate to sign for a request; null if there is none to sign. */
export function orderOf(request: CertificateSigningRequest, wallMs: WallMs): CertificateOrder | null {
  const { spec, status } = request;
  const isDue =
    isOwnSigner(spec.signerName) &&
    (status?.certificate ?? '') === '' &&
    isConditionTrue(status?.conditions, 'Approved') &&
    !isConditionTrue(status?.conditions, 'Failed');
  return isDue ? orderFor(request, wallMs) : null;
}

/** Returns the certificate that a request asks for. */
export function orderFor({ spec }: CertificateSigningRequest, wallMs: WallMs): CertificateOrder {
  const longest = spec.signerName === machineSigner ? machineLifetimeSeconds : lifetimeMaxSeconds;
  const asked = spec.expirationSeconds ?? longest;
  const seconds = Math.min(longest, Math.max(lifetimeMinSeconds, asked));
  const usages = spec.usages ?? [];
  const notBeforeMs = wallMs - backdateMs;
  const notAfterMs = wallMs + seconds * 1_000 - (seconds < shortSeconds ? 0 : backdateMs);
  const isWithinLimit = notAfterMs > wallMs && notAfterMs - notBeforeMs <= longest * 1_000;
  assert(isWithinLimit, 'a certificate is valid now, and no longer than the limit', { notBeforeMs, notAfterMs });
  return {
    request: utf8Text(decodeBase64(spec.request)),
    keyUsage: keyUsageOf(usages),
    extendedKeyUsage: extendedKeyUsageOf(usages),
    notBeforeMs,
    notAfterMs,
  };
}

export function reconcileSigning(request: CertificateSigningRequest, context: ReconcileContext): Plan {
  const { certificate: issued, wallMs } = context;
  if (issued === null) return nothingToDo;
  if (issued.type === 'keyMissing') return plan([], { requeueAfterMs: keyRetryMs });
  const { spec, status } = request;
  const problem =
    issued.type === 'issued' ? problemOf(spec.signerName, issued.subject, spec.usages ?? []) : issued.message;
  if (issued.type === 'issued' && problem === null) {
    return written(request, { ...status, certificate: encodeBase64(utf8(issued.certificate)) });
  }
  const failed = {
    type: 'Failed',
    status: 'True',
    reason: 'SignerValidationFailure',
    message: problem ?? '',
    lastUpdateTime: timestampSeconds(wallMs),
  } as const;
  return written(request, { ...status, conditions: [...(status?.conditions ?? []), failed] });
}

function written(request: CertificateSigningRequest, status: CertificateSigningRequest['status']): Plan {
  return plan([[update(signingRequestResource, { ...request, status } as CertificateSigningRequest, 'status')]]);
}
