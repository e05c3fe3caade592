/**
 * Simulates the Certificates port (../ports/certificate-port.ts), which signs certificate requests, without
 * cryptography, so that the same seed gives the same certificates. A signing request contains its subject as JSON
 * instead of ASN.1. The certificate is the command that requested it, as JSON. No TLS client or server accepts it.
 */

import type { Port } from '../../runtime/actor/port.ts';
import type { CertificateCommand, CertificateEvent, CertificateSubject } from '../ports/certificate-port.ts';

const nobody: CertificateSubject = {
  commonName: '',
  organizations: [],
  names: { dns: [], ip: [], email: [], uri: [] },
};

export function openSimulatedAuthority(emit: (event: CertificateEvent) => void): Port<CertificateCommand> {
  return { handle: (command) => emit(reply(command)), close: () => {} };
}

function reply({ id, ...order }: CertificateCommand): CertificateEvent {
  const [, body = ''] = /-----\n([\s\S]*)\n-----/.exec(order.request) ?? [];
  if (!body.startsWith('{')) return { id, type: 'unreadable', message: 'this is not a simulated signing request' };
  const subject = { ...nobody, ...(JSON.parse(body) as Partial<CertificateSubject>) };
  const certificate = `-----BEGIN CERTIFICATE-----\n${JSON.stringify(order)}\n-----END CERTIFICATE-----\n`;
  return { id, type: 'issued', certificate, subject };
}
