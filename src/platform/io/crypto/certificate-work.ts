/** Signs certificates on a Piscina thread, because loading the library would block an actor's thread for too long. */
import 'reflect-metadata';
import { randomBytes, webcrypto } from 'node:crypto';
import {
  BasicConstraintsExtension,
  cryptoProvider,
  ExtendedKeyUsageExtension,
  Extension,
  KeyUsagesExtension,
  PemConverter,
  Pkcs10CertificateRequest,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import type {
  Authority,
  CertificateOrder,
  CertificateSubject,
  IssuedCertificate,
} from '../../../kubernetes/ports/certificate-port.ts';
import { keyIdentifiers } from './key-identifiers.ts';

export interface IssueTask {
  readonly authority: Authority;
  readonly order: CertificateOrder;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** Rejects if the request is invalid. */
export async function issue({ authority, order }: IssueTask): Promise<IssuedCertificate> {
  cryptoProvider.set(webcrypto as never);
  const request = new Pkcs10CertificateRequest(order.request);
  if (!(await request.verify())) return { type: 'unreadable', message: 'the signature of the request is wrong' };
  const issuer = new X509Certificate(authority.certificate);
  const signingKey = await webcrypto.subtle.importKey(
    'pkcs8',
    PemConverter.decodeFirst(authority.key),
    algorithm,
    false,
    ['sign'],
  );
  const alternative = request.extensions.find((each) => each instanceof SubjectAlternativeNameExtension);
  const certificate = await X509CertificateGenerator.create({
    notBefore: new Date(order.notBeforeMs),
    notAfter: new Date(Math.min(order.notAfterMs, issuer.notAfter.getTime())),
    serialNumber: randomBytes(16).toString('hex'),
    subject: request.subjectName.toJSON(),
    issuer: issuer.subject,
    signingAlgorithm: algorithm,
    signingKey: signingKey as never,
    publicKey: request.publicKey,
    extensions: [
      new BasicConstraintsExtension(false, undefined, true),
      ...(order.keyUsage === 0 ? [] : [new KeyUsagesExtension(order.keyUsage, true)]),
      ...(order.extendedKeyUsage.length === 0 ? [] : [new ExtendedKeyUsageExtension([...order.extendedKeyUsage])]),
      ...(alternative === undefined ? [] : [namesExtension(request, alternative)]),
      ...(await keyIdentifiers(request.publicKey, issuer)),
    ],
  });
  return { type: 'issued', certificate: `${certificate.toString('pem')}\n`, subject: subjectOf(request, alternative) };
}

/** Marks the alternative names as critical if the subject is empty (RFC 5280, 4.2.1.6). */
function namesExtension({ subject }: Pkcs10CertificateRequest, names: SubjectAlternativeNameExtension): Extension {
  return new Extension(names.type, subject === '', names.value);
}

function subjectOf(
  { subjectName }: Pkcs10CertificateRequest,
  alternative: SubjectAlternativeNameExtension | undefined,
): CertificateSubject {
  const names = alternative?.names.items ?? [];
  const ofType = (type: string): readonly string[] =>
    names.filter((name) => name.type === type).map(({ value }) => value);
  return {
    commonName: subjectName.getField('CN')[0] ?? '',
    organizations: subjectName.getField('O'),
    names: { dns: ofType('dns'), ip: ofType('ip'), email: ofType('email'), uri: ofType('url') },
  };
}
