/**
 * Approves kubelets' CertificateSigningRequests for client certificates if the requester may create
 * `certificatesigningrequests/selfnodeclient` (for its own name) or `nodeclient` (for any node). Requests of machines
 * that join the cluster need the permission for the subresource `machine`. Work queue keys are request names. Models
 * kubernetes pkg/controller/certificates/approver/sarapprove.go.
 */

import type { WallMs } from '../../../base/brand.ts';
import { timestampSeconds } from '../../../base/time.ts';
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { ApiOutcome, RequestSubject } from '../../../kubernetes/client/api-client.ts';
import type { CertificateSigningRequest } from '../../../kubernetes/kinds/certificatesigningrequest/types.ts';
import type { CertificateOrder } from '../../../kubernetes/ports/certificate-port.ts';
import { keyRetryMs, orderFor } from '../certificatesigning/reconcile.ts';
import { machineSigner, problemOf } from '../certificatesigning/signers.ts';
import { type Controller, type ReconcileContext, sidesOf } from '../controller.ts';
import { nothingToDo, type Plan, plan, update } from '../plan.ts';
import { signingRequestResource } from '../resources.ts';

export interface ApprovingKinds {
  readonly requests: CertificateSigningRequest;
}

const reviewResource = { group: 'authorization.k8s.io', version: 'v1', resource: 'subjectaccessreviews' };

interface Right {
  readonly subresource: string;
  /** The reason of the approval if the sender has the permission. */
  readonly message: string;
  /** The permission counts only for a certificate in the name of the sender. */
  readonly isForSelf?: boolean;
}

/** The permissions by signer, in the order in which they are checked. */
const permissions: Readonly<Record<string, readonly Right[]>> = {
  'kubernetes.io/kube-apiserver-client-kubelet': [
    {
      subresource: 'selfnodeclient',
      message: 'Auto approving self kubelet client certificate after SubjectAccessReview.',
      isForSelf: true,
    },
    {
      subresource: 'nodeclient',
      message: 'Auto approving kubelet client certificate after SubjectAccessReview.',
    },
  ],
  [machineSigner]: [
    { subresource: 'machine', message: 'Auto approving certificate of a machine after SubjectAccessReview.' },
  ],
};

export const certificateApprovingController: Controller<ApprovingKinds, CertificateSigningRequest> = {
  name: 'certificatesigningrequest-approving-controller',
  watches: { requests: { resource: signingRequestResource, output: 'object', indexes: {} } },
  remember: () => null,
  keys: (change) => sidesOf(change).slice(0, 1).map(nameOf),
  observe: (key, { requests }) => {
    const request = requests.get(key);
    return request !== undefined && isUndecided(request) ? request : null;
  },
  reads: ({ spec }) => permissionsTo(spec).map(({ subresource }) => reviewOf(spec, subresource)),
  // The only way to read the subject of a request is to have it signed. The resulting certificate is discarded.
  orders: (request, wallMs): CertificateOrder => orderFor(request, wallMs),
  reconcile: approve,
};

function isUndecided({ spec, status }: CertificateSigningRequest): boolean {
  const isDecided = (status?.conditions ?? []).some(({ type }) => type === 'Approved' || type === 'Denied');
  return permissionsTo(spec).length > 0 && !isDecided && (status?.certificate ?? '') === '';
}

function permissionsTo({ signerName }: CertificateSigningRequest['spec']): readonly Right[] {
  return Object.hasOwn(permissions, signerName) ? (permissions[signerName] ?? []) : [];
}

function reviewOf(
  { username, uid, groups, extra }: CertificateSigningRequest['spec'],
  subresource: string,
): RequestSubject {
  const resourceAttributes = {
    group: signingRequestResource.group,
    resource: signingRequestResource.resource,
    verb: 'create',
    version: '*',
    subresource,
  };
  const body = {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SubjectAccessReview',
    spec: { user: username, uid, groups, extra, resourceAttributes },
  };
  return { verb: 'create', resource: reviewResource, body };
}

function approve(request: CertificateSigningRequest, { certificate, responses, wallMs }: ReconcileContext): Plan {
  const { spec, status } = request;
  if (certificate?.type === 'keyMissing') return plan([], { requeueAfterMs: keyRetryMs });
  if (certificate?.type !== 'issued') return nothingToDo;
  if (problemOf(spec.signerName, certificate.subject, spec.usages ?? []) !== null) return nothingToDo;
  const isOwn = certificate.subject.commonName === spec.username;
  const found = permissionsTo(spec).find(
    ({ isForSelf }, index) => (isOwn || !isForSelf) && isAllowed(responses[index]),
  );
  if (found === undefined) return nothingToDo;
  const approved = conditionOf(found.message, wallMs);
  const next = { ...request, status: { ...status, conditions: [...(status?.conditions ?? []), approved] } };
  return plan([[update(signingRequestResource, next as CertificateSigningRequest, 'approval')]]);
}

function conditionOf(message: string, wallMs: WallMs): object {
  return {
    type: 'Approved',
    status: 'True',
    reason: 'AutoApproved',
    message,
    lastUpdateTime: timestampSeconds(wallMs),
  };
}

function isAllowed(response: ApiOutcome | undefined): boolean {
  if (response?.type !== 'done') return false;
  const { status } = response.object as { readonly status?: { readonly allowed?: boolean } };
  return status?.allowed === true;
}
