/**
 * Refuses requests for client certificates with the group system:masters, because such a certificate gives its owner
 * all permissions. Models kubernetes plugin/pkg/admission/certificates/subjectrestriction.
 */
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import { subjectOf } from '../../../kubernetes/kinds/certificatesigningrequest/subject.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import type { AdmissionAttributes } from './attributes.ts';
import { refusedName } from './refused-name.ts';

const signer = 'kubernetes.io/kube-apiserver-client';
const mastersGroup = 'system:masters';

/** Throws StatusError Forbidden if the requested subject is in system:masters. */
export function restrictSubject(attributes: AdmissionAttributes): void {
  const { served, operation, subresource, object } = attributes;
  const { group, resource } = served.info;
  if (operation !== 'CREATE' || subresource !== '' || resource !== 'certificatesigningrequests') return;
  if (group !== 'certificates.k8s.io' || !asksForMaster(object)) return;
  const cause = `use of ${signer} signer with ${mastersGroup} group is not allowed`;
  throw forbidden(served.info, refusedName(attributes), cause);
}

function asksForMaster(object: AnyObject | null): boolean {
  const { signerName, request = '' } = (object as CertificateSigningRequest).spec;
  return signerName === signer && (subjectOf(request)?.organizations ?? []).includes(mastersGroup);
}
