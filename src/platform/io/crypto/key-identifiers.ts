/**
 * The key identifiers of a certificate (RFC 5280, 4.2.1.1 and 4.2.1.2). Clients that verify strictly, such as Python
 * 3.13, refuse certificates without them.
 */
import 'reflect-metadata';
import type { webcrypto } from 'node:crypto';
import {
  AuthorityKeyIdentifierExtension,
  type Extension,
  type PublicKey,
  SubjectKeyIdentifierExtension,
  type X509Certificate,
} from '@peculiar/x509';

/** Returns the extensions for a certificate of `key`. Without `issuer`, the certificate is self-signed. */
export async function keyIdentifiers(
  key: webcrypto.CryptoKey | PublicKey,
  issuer?: X509Certificate,
): Promise<readonly Extension[]> {
  const subject = await SubjectKeyIdentifierExtension.create(key as never);
  if (issuer === undefined) return [subject];
  const { keyId } =
    issuer.getExtension(SubjectKeyIdentifierExtension) ??
    (await SubjectKeyIdentifierExtension.create(issuer.publicKey));
  return [subject, new AuthorityKeyIdentifierExtension(keyId)];
}
