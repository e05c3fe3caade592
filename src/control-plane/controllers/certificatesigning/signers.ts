/**
 * The rules of the cluster's own signers.
 * Models kubernetes pkg/controller/certificates/signer and pkg/apis/certificates/helpers.go.
 */
import type { CertificateSubject } from '../../../kubernetes/ports/certificate-port.ts';

type Judge = (subject: CertificateSubject, usages: ReadonlySet<string>) => string | null;

const mastersGroup = 'system:masters';
const nodesGroup = 'system:nodes';
const nodePrefix = 'system:node:';

/** Signs the certificate with which a machine that joins serves its masters, and reaches the other machines. */
export const machineSigner = 'threemaster.dev/machine';
export const machinePrefix = 'threemaster:machine:';

/** Each returns why a request is refused, or null. */
const judges: Readonly<Record<string, Judge>> = {
  'kubernetes.io/kube-apiserver-client': ({ organizations }, usages) => {
    // Admission refuses such requests, but it may read an odd request in another way than the signer.
    if (organizations.includes(mastersGroup)) return `subject organization ${mastersGroup} is not allowed`;
    const other = [...usages].find(
      (usage) => !['digital signature', 'key encipherment', 'client auth'].includes(usage),
    );
    if (other !== undefined) return `invalid usage for client certificate: ${other}`;
    return usages.has('client auth') ? null : 'missing required usage for client certificate: client auth';
  },
  'kubernetes.io/kube-apiserver-client-kubelet': (subject, usages) => {
    const { dns, email, ip, uri } = subject.names;
    if (!isOfNodes(subject)) return 'subject organization is not system:nodes';
    if (dns.length > 0) return 'DNS subjectAltNames are not allowed';
    if (email.length > 0) return 'Email subjectAltNames are not allowed';
    if (ip.length > 0) return 'IP subjectAltNames are not allowed';
    if (uri.length > 0) return 'URI subjectAltNames are not allowed';
    return nameProblem(subject) ?? usageProblem(usages, 'client auth');
  },
  'kubernetes.io/kubelet-serving': (subject, usages) => {
    const { dns, email, ip, uri } = subject.names;
    if (!isOfNodes(subject)) return 'subject organization is not system:nodes';
    if (dns.length + ip.length === 0) return 'DNS or IP subjectAltName is required';
    if (email.length > 0) return 'Email subjectAltNames are not allowed';
    if (uri.length > 0) return 'URI subjectAltNames are not allowed';
    return usageProblem(usages, 'server auth') ?? nameProblem(subject);
  },
  [machineSigner]: ({ commonName, organizations, names }, usages) => {
    if (organizations.length !== 1 || organizations[0] !== mastersGroup) {
      return `subject organization is not ${mastersGroup}`;
    }
    if (!commonName.startsWith(machinePrefix)) return `subject common name does not begin with ${machinePrefix}`;
    if (names.ip.length === 0) return 'IP subjectAltName is required';
    return usageProblem(usages, 'client auth', 'server auth');
  },
};

/** Tells whether the cluster has this signer. Other signers are external. */
export function isOwnSigner(signerName: string): boolean {
  return Object.hasOwn(judges, signerName);
}

/** Returns why one of the cluster's signers refuses a request, or null. */
export function problemOf(signerName: string, subject: CertificateSubject, usages: readonly string[]): string | null {
  return judges[signerName]?.(subject, new Set(usages)) ?? null;
}

function isOfNodes({ organizations }: CertificateSubject): boolean {
  return organizations.length === 1 && organizations[0] === nodesGroup;
}

function nameProblem({ commonName }: CertificateSubject): string | null {
  return commonName.startsWith(nodePrefix) ? null : 'subject common name does not begin with system:node:';
}

/** The usage `key encipherment` is optional, because only RSA keys have it. */
function usageProblem(usages: ReadonlySet<string>, ...purposes: readonly string[]): string | null {
  const wanted = ['digital signature', ...purposes];
  const others = [...usages].filter((usage) => !wanted.includes(usage) && usage !== 'key encipherment');
  if (others.length === 0 && wanted.every((usage) => usages.has(usage))) return null;
  return `usages did not match [${['key encipherment', ...wanted].sort().join(' ')}]`;
}
