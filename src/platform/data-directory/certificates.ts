/**
 * The certificate authority of the cluster, and the serving certificate of all API servers. All keys are P-256, because
 * making an RSA key takes a hundred times as long. This module is imported only when it is needed, because loading the
 * library takes longer than using it.
 */
import 'reflect-metadata';
import { randomBytes, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import {
  BasicConstraintsExtension,
  cryptoProvider,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  type Extension,
  type JsonName,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  Pkcs10CertificateRequestGenerator,
  SubjectAlternativeNameExtension,
  X509Certificate,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { etcdHostname, etcdPodUser } from '../../base/etcd-service.ts';
import { apiServerAddress, defaultServiceNetwork } from '../../base/service-network.ts';
import {
  type ClusterCertificates,
  certifiedAddresses,
  type EtcdCertificates,
  type KeyedCertificate,
} from '../../cluster/topology/identity.ts';
import type { FrontProxy } from '../../control-plane/apiserver/objects/settings.ts';
import { frontProxyName } from '../../control-plane/apiserver/requests/extensions/trust.ts';
import { machinePrefix } from '../../control-plane/controllers/certificatesigning/signers.ts';
import { wallClockMs } from '../../waiting/real-timers.ts';
import { keyIdentifiers } from '../io/crypto/key-identifiers.ts';

const authorityName = 'CN=threemaster-ca';
const mastersGroup = 'system:masters';
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const validityMs = 10 * 365 * 24 * 60 * 60 * 1_000;
/** Certificates are valid from this long ago, because the clocks of clients can be behind. */
const backdatedMs = 60 * 60 * 1_000;

/** Clusters of earlier versions have this address on all machines. */
const defaultApiServerAddress = apiServerAddress(defaultServiceNetwork);
/** The names of the API servers, for clients inside and outside the cluster. */
const serverNames = [
  { type: 'dns', value: 'localhost' },
  { type: 'dns', value: 'kubernetes' },
  { type: 'dns', value: 'kubernetes.default' },
  { type: 'dns', value: 'kubernetes.default.svc' },
  { type: 'dns', value: 'kubernetes.default.svc.cluster.local' },
  { type: 'ip', value: '127.0.0.1' },
  { type: 'ip', value: '::1' },
  { type: 'ip', value: defaultApiServerAddress },
] as const;

/**
 * Makes a certificate authority and a serving certificate that it has signed. `address` is the address of the Service
 * `kubernetes`.
 */
export async function makeCertificates(address = defaultApiServerAddress): Promise<ClusterCertificates> {
  cryptoProvider.set(webcrypto as never);
  const authorityKeys = await makeKeys();
  const serverKeys = await makeKeys();
  const authority = await makeAuthority(authorityName, authorityKeys);
  const server = await X509CertificateGenerator.create({
    ...validity(),
    serialNumber: serialNumber(),
    subject: 'CN=kube-apiserver',
    issuer: authority.subject,
    signingAlgorithm: algorithm,
    signingKey: authorityKeys.privateKey,
    publicKey: serverKeys.publicKey,
    extensions: [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth]),
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      new SubjectAlternativeNameExtension([
        ...serverNames,
        ...certifiedAddresses.map((value) => ({ type: 'ip' as const, value })),
        ...(address === defaultApiServerAddress ? [] : [{ type: 'ip' as const, value: address }]),
      ]),
      ...(await keyIdentifiers(serverKeys.publicKey, authority)),
    ],
  });
  return {
    authority: pem(authority),
    authorityKey: await pemKey(authorityKeys.privateKey),
    server: pem(server),
    serverKey: await pemKey(serverKeys.privateKey),
  };
}

/**
 * Adds key identifiers to certificates that have none. Names and keys stay the same, so clients that have the former
 * CA certificate accept the new serving certificate, and their client certificates remain valid.
 */
export async function withKeyIdentifiers(certificates: ClusterCertificates): Promise<ClusterCertificates> {
  cryptoProvider.set(webcrypto as never);
  const signingKey = await importKey(certificates.authorityKey);
  const reissue = async (text: string, issuer?: X509Certificate): Promise<X509Certificate> => {
    const { notBefore, notAfter, subjectName, issuerName, publicKey, extensions } = new X509Certificate(text);
    return X509CertificateGenerator.create({
      notBefore,
      notAfter,
      serialNumber: serialNumber(),
      subject: subjectName,
      issuer: issuerName,
      signingAlgorithm: algorithm,
      signingKey: signingKey as never,
      publicKey,
      extensions: [...extensions, ...(await keyIdentifiers(publicKey, issuer))],
    });
  };
  const authority = await reissue(certificates.authority);
  return { ...certificates, authority: pem(authority), server: pem(await reissue(certificates.server, authority)) };
}

/**
 * Makes the client certificate by which extension API servers recognize the API servers. It has its own certificate
 * authority, which signs nothing else, because the holder of such a certificate can act as any user.
 */
export async function makeFrontProxy(): Promise<FrontProxy> {
  cryptoProvider.set(webcrypto as never);
  const keys = await makeKeys();
  const authority = await makeAuthority('CN=threemaster-front-proxy-ca', keys);
  const signer = { authority: pem(authority), authorityKey: await pemKey(keys.privateKey) };
  const signed = await makeClientCertificate(signer, frontProxyName, []);
  return { authority: signer.authority, ...signed };
}

type Signer = Pick<ClusterCertificates, 'authority' | 'authorityKey'>;

/**
 * Makes a client certificate for `user` in `groups`. As in Kubernetes, the common name is the user and the
 * organizations are the groups.
 */
export function makeClientCertificate(
  certificates: Signer,
  user: string,
  groups: readonly string[],
): Promise<KeyedCertificate> {
  const subject = [{ CN: [user] }, ...groups.map((group) => ({ O: [group] }))];
  return makeSigned(certificates, subject, [new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth])]);
}

/**
 * Returns the identity of a machine that others can reach: a serving certificate that is also valid for `addresses`,
 * the first of which is the machine's, and a client certificate for the other machines.
 */
export async function certificatesAt(
  certificates: ClusterCertificates,
  addresses: readonly string[],
): Promise<{ readonly certificates: ClusterCertificates; readonly machine: KeyedCertificate }> {
  const names = serverNamesAnd(addresses);
  const { certificate: server, key: serverKey } = await makeServingCertificate(certificates, ...names);
  const machine = await makeClientCertificate(certificates, `${machinePrefix}${addresses[0]}`, [mastersGroup]);
  return { certificates: { ...certificates, server, serverKey }, machine };
}

/**
 * Makes a key and a request (PKCS #10, PEM) for a certificate with which a machine serves its masters and reaches the
 * others. The first address is the machine's.
 */
export async function makeMachineRequest(
  addresses: readonly string[],
): Promise<{ readonly request: string; readonly key: string }> {
  cryptoProvider.set(webcrypto as never);
  const keys = await makeKeys();
  const request = await Pkcs10CertificateRequestGenerator.create({
    name: [{ CN: [`${machinePrefix}${addresses[0]}`] }, { O: [mastersGroup] }],
    signingAlgorithm: algorithm,
    keys,
    extensions: [namesOf(serverNamesAnd(addresses))],
  });
  return { request: `${request.toString('pem')}\n`, key: await pemKey(keys.privateKey) };
}

/** Makes the serving certificate of etcd's API, and the client certificate of pods. */
export async function makeEtcdCertificates(signer: Signer): Promise<EtcdCertificates> {
  return {
    authority: signer.authority,
    // The search list of a pod completes the short name.
    server: await makeServingCertificate(signer, ...serverNamesAnd([etcdHostname, 'etcd'])),
    pods: await makeClientCertificate(signer, etcdPodUser.name, [etcdPodUser.group]),
  };
}

function serverNamesAnd(addresses: readonly string[]): readonly string[] {
  return [...new Set([...serverNames.map(({ value }) => value), ...addresses])];
}

function namesOf(hosts: readonly string[]): SubjectAlternativeNameExtension {
  return new SubjectAlternativeNameExtension(
    hosts.map((host) => ({ type: isIP(host) === 0 ? 'dns' : 'ip', value: host })),
  );
}

/** Makes a serving certificate for `hosts`, which are names or addresses. */
export function makeServingCertificate(certificates: Signer, ...hosts: readonly string[]): Promise<KeyedCertificate> {
  return makeSigned(
    certificates,
    [{ CN: hosts.slice(0, 1) }],
    [new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth]), namesOf(hosts)],
  );
}

/** Returns whether the CA of any cluster has issued a certificate. Throws if the text is none. */
export function isIssuedByCluster(certificate: string): boolean {
  return new X509Certificate(certificate).issuer === authorityName;
}

async function makeSigned(
  { authority, authorityKey }: Signer,
  subject: JsonName,
  extensions: readonly Extension[],
): Promise<KeyedCertificate> {
  cryptoProvider.set(webcrypto as never);
  const keys = await makeKeys();
  const issuer = new X509Certificate(authority);
  const certificate = await X509CertificateGenerator.create({
    ...validity(),
    serialNumber: serialNumber(),
    subject,
    issuer: issuer.subject,
    signingAlgorithm: algorithm,
    signingKey: (await importKey(authorityKey)) as never,
    publicKey: keys.publicKey,
    extensions: [
      ...extensions,
      new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
      ...(await keyIdentifiers(keys.publicKey, issuer)),
    ],
  });
  return { certificate: pem(certificate), key: await pemKey(keys.privateKey) };
}

async function makeAuthority(name: string, keys: webcrypto.CryptoKeyPair): Promise<X509Certificate> {
  return X509CertificateGenerator.createSelfSigned({
    ...validity(),
    serialNumber: serialNumber(),
    name,
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new BasicConstraintsExtension(true, undefined, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign | KeyUsageFlags.digitalSignature, true),
      ...(await keyIdentifiers(keys.publicKey)),
    ],
  });
}

function serialNumber(): string {
  return randomBytes(16).toString('hex');
}

function importKey(key: string): Promise<webcrypto.CryptoKey> {
  return webcrypto.subtle.importKey('pkcs8', PemConverter.decodeFirst(key), algorithm, false, ['sign']);
}

function validity(): { readonly notBefore: Date; readonly notAfter: Date } {
  return { notBefore: new Date(wallClockMs() - backdatedMs), notAfter: new Date(wallClockMs() + validityMs) };
}

function makeKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']) as Promise<webcrypto.CryptoKeyPair>;
}

function pem(certificate: X509Certificate): string {
  return `${certificate.toString('pem')}\n`;
}

async function pemKey(key: webcrypto.CryptoKey): Promise<string> {
  return `${PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY')}\n`;
}
