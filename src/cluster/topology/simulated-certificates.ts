/**
 * The certificates of a simulated etcd API. TLS is not simulated, so they protect nothing, but clients parse their
 * files. The Ed25519 key consists of zeros, and has signed its own certificate.
 */
import type { EtcdCertificates } from './identity.ts';

const certificate = pem('CERTIFICATE', [
  'MIHRMIGEAgEBMAUGAytlcDAUMRIwEAYDVQQDDAlzaW11bGF0ZWQwIBcNMjcwMTAy',
  'MDc0MzM5WhgPMjEyNjEyMDkwNzQzMzlaMBQxEjAQBgNVBAMMCXNpbXVsYXRlZDAq',
  'MAUGAytlcAMhADtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdopMAUGAytl',
  'cANBAN5AH4ttUcUzty9UWcQca4U3trTtUtkBRCCBFS/unPX/ma1rbnZWz6KyMedH',
  'Hm3e4/L3cZ5ckhJjK4wnMXiWigg=',
]);
const key = pem('PRIVATE KEY', ['MC4CAQAwBQYDK2VwBCIEI'.padEnd(64, 'A')]);

export const simulatedCertificates: EtcdCertificates = {
  authority: certificate,
  server: { certificate, key },
  pods: { certificate, key },
};

function pem(label: string, lines: readonly string[]): string {
  return [`-----BEGIN ${label}-----`, ...lines, `-----END ${label}-----`, ''].join('\n');
}
