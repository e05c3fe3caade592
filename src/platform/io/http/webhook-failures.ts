/** Describes connection errors with the texts of Go's HTTP client, which users know from Kubernetes. */
import { isIP } from 'node:net';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';

interface Target {
  readonly host: string;
  readonly port: number;
}

const connectTexts: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ETIMEDOUT: 'connection timed out',
  EHOSTUNREACH: 'no route to host',
  ENETUNREACH: 'network is unreachable',
  EADDRNOTAVAIL: 'cannot assign requested address',
};

const unknownAuthority = 'certificate signed by unknown authority';
const certificateTexts: Readonly<Record<string, string>> = {
  CERT_HAS_EXPIRED: 'certificate has expired or is not yet valid',
  CERT_NOT_YET_VALID: 'certificate has expired or is not yet valid',
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownAuthority,
  SELF_SIGNED_CERT_IN_CHAIN: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT: unknownAuthority,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownAuthority,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownAuthority,
  CERT_SIGNATURE_FAILURE: unknownAuthority,
};

export function failureText(error: NodeJS.ErrnoException, { host, port }: Target): string {
  // If a name has several addresses, the error contains one error for each.
  const [first] = error instanceof AggregateError ? (error.errors as NodeJS.ErrnoException[]) : [];
  const { code = '', message } = first ?? error;
  const address = isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`;
  const refusal = connectTexts[code];
  if (refusal !== undefined) return `dial tcp ${address}: connect: ${refusal}`;
  if (code === 'ENOTFOUND') return `dial tcp: lookup ${host}: no such host`;
  if (code === 'EAI_AGAIN') return `dial tcp: lookup ${host}: temporary failure in name resolution`;
  const problem = certificateTexts[code];
  if (problem !== undefined) return certificateFailure(problem);
  if (/wrong version number|packet length too long|http request/i.test(message))
    return 'http: server gave HTTP response to HTTPS client';
  if (code === 'ECONNRESET') return message === 'socket hang up' ? 'EOF' : 'read: connection reset by peer';
  return message;
}

/** Returns an error if the certificate is not valid for the host. As in Go, the common name is ignored. */
export function checkCertificate(host: string, certificate: PeerCertificate): Error | undefined {
  const { subjectaltname } = certificate;
  if (subjectaltname === undefined)
    return new Error(certificateFailure('certificate relies on legacy Common Name field, use SANs instead'));
  if (checkServerIdentity(host, certificate) === undefined) return undefined;
  const kind = isIP(host) === 0 ? 'DNS:' : 'IP Address:';
  const names = subjectaltname.split(', ').flatMap((name) => (name.startsWith(kind) ? [name.slice(kind.length)] : []));
  if (names.length > 0)
    return new Error(certificateFailure(`certificate is valid for ${names.join(', ')}, not ${host}`));
  return new Error(
    certificateFailure(
      isIP(host) === 0
        ? `certificate is not valid for any names, but wanted to match ${host}`
        : `cannot validate certificate for ${host} because it doesn't contain any IP SANs`,
    ),
  );
}

function certificateFailure(problem: string): string {
  return `tls: failed to verify certificate: x509: ${problem}`;
}
