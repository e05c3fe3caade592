/**
 * The identity of a cluster: its certificate authority, server certificate, admin token and ports. It is saved in the
 * data directory, if there is one, so that a kubeconfig still works after a restart.
 */
import { createHmac, createPrivateKey, randomBytes, X509Certificate } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import type { ClusterCertificates, ClusterIdentity } from '../../cluster/topology/identity.ts';
import { readKept, writeKept } from './kept-file.ts';
import { makeTokenKey } from './token-keys.ts';

/** What all machines of a cluster have in common. */
export interface SharedIdentity extends Omit<ClusterIdentity, 'certificates' | 'machine' | 'joined'> {
  readonly certificates: Pick<ClusterCertificates, 'authority'>;
  readonly certificateKey: string;
}

/** The fields that all versions have written. */
type KeptIdentity = Pick<ClusterIdentity, 'certificates' | 'adminToken' | 'ports'>;

/** The object identifier 2.5.29.14 in DER. */
const subjectKeyIdentifier = Buffer.from('0603551d0e', 'hex');
const fileName = 'identity.json';
const renewal =
  'remove it and the file kubeconfig beside it: then the cluster gets a new CA and new tokens, and existing kubeconfigs stop working';

/** Makes a new identity. `address` is the address of the Service `kubernetes`. */
export async function makeIdentity(address?: string): Promise<ClusterIdentity> {
  const { makeCertificates, makeFrontProxy } = await import('./certificates.ts');
  return {
    certificates: await makeCertificates(address),
    frontProxy: await makeFrontProxy(),
    ...newSecrets(),
  };
}

/**
 * Makes a new identity with the certificates of the last cluster that used `folder`. Tokens of that cluster are not
 * valid.
 */
export async function identityWithSavedCertificates(folder: string, address?: string): Promise<ClusterIdentity> {
  // Another process may be writing the file, and a damaged one is no reason to fail.
  const { certificates, frontProxy } = await loadIdentity(folder, () => {}, address).catch(() => makeIdentity(address));
  return { certificates, frontProxy, ...newSecrets() };
}

function newSecrets(): Pick<ClusterIdentity, 'adminToken' | 'tokenKey' | 'ports'> {
  return { adminToken: randomBytes(24).toString('base64url'), tokenKey: makeTokenKey(), ports: {} };
}

/**
 * Reads the identity from `folder`. If there is none, makes one, saves it and calls `onMade`. `address` is the address
 * of the Service `kubernetes` for a new identity. Throws ClusterOptionsError if the file is damaged.
 */
export async function loadIdentity(
  folder: string,
  onMade: (path: string) => void = () => {},
  address?: string,
): Promise<ClusterIdentity> {
  const path = join(folder, fileName);
  const kept = await readIdentity(path);
  if (kept !== null) checkCertificates(path, kept.certificates);
  if (kept !== null && 'tokenKey' in kept && 'frontProxy' in kept && hasKeyIdentifier(kept.certificates.authority))
    return kept;
  if (kept === null) onMade(path);
  const identity = kept === null ? await makeIdentity(address) : await completed(kept);
  await saveIdentity(folder, identity);
  return identity;
}

/** Resolves with the identity in `folder` as it was saved, or null. Throws ClusterOptionsError if it is damaged. */
export function readIdentityIn(folder: string): Promise<ClusterIdentity | null> {
  return readIdentity(join(folder, fileName)) as Promise<ClusterIdentity | null>;
}

function readIdentity(path: string): Promise<ClusterIdentity | KeptIdentity | null> {
  return readKept({
    path,
    fields: ['certificates', 'adminToken', 'ports'],
    remedy: `Put it back from a copy of the data directory, or ${renewal}`,
  });
}

/** Changes the saved ports of a cluster that does not run, if it has any. */
export async function changePorts(folder: string, change: (ports: ClusterIdentity['ports']) => void): Promise<void> {
  const path = join(folder, fileName);
  const kept = await readIdentity(path);
  if (kept === null) return;
  change(kept.ports);
  await writeKept(path, kept);
}

/**
 * Adds the parts that earlier versions did not save: the key for service account tokens, the front proxy certificate,
 * and key identifiers. The key of the front proxy's CA is not saved, so that CA is replaced.
 */
async function completed(kept: Partial<ClusterIdentity> & KeptIdentity): Promise<ClusterIdentity> {
  const { makeFrontProxy, withKeyIdentifiers } = await import('./certificates.ts');
  const { certificates, tokenKey = makeTokenKey(), frontProxy } = kept;
  return {
    ...kept,
    certificates: hasKeyIdentifier(certificates.authority) ? certificates : await withKeyIdentifiers(certificates),
    tokenKey,
    frontProxy:
      frontProxy !== undefined && hasKeyIdentifier(frontProxy.authority) ? frontProxy : await makeFrontProxy(),
  };
}

/** Looks for the extension in the DER bytes, because loading a parser would slow down each start. */
function hasKeyIdentifier(certificate: string): boolean {
  return new X509Certificate(certificate).raw.includes(subjectKeyIdentifier);
}

/**
 * Checks that certificates and keys belong together. This also finds damage in files of earlier versions, which have no
 * checksum.
 */
function checkCertificates(path: string, { authority, authorityKey, server, serverKey }: ClusterCertificates): void {
  try {
    const issuer = new X509Certificate(authority);
    const isWhole =
      [issuer, new X509Certificate(server)].every((certificate) => certificate.verify(issuer.publicKey)) &&
      issuer.checkPrivateKey(createPrivateKey(authorityKey)) &&
      new X509Certificate(server).checkPrivateKey(createPrivateKey(serverKey));
    if (isWhole) return;
  } catch {
    // If it cannot be parsed, it is damaged, too.
  }
  throw new ClusterOptionsError(
    `${path} is damaged: its certificates and keys do not match. Put it back from a copy of the data directory, or ${renewal}`,
  );
}

export function certificateKeyOf({ certificates, certificateKey }: ClusterIdentity): Buffer {
  if (certificateKey !== undefined) return Buffer.from(certificateKey, 'base64');
  return createHmac('sha256', certificates.authorityKey).update('invitation').digest();
}

/** Returns what a machine that joins receives. */
export function sharedOf(identity: ClusterIdentity): SharedIdentity {
  const { certificates, adminToken, tokenKey, frontProxy, ports } = identity;
  const certificateKey = certificateKeyOf(identity).toString('base64');
  return {
    certificates: { authority: certificates.authority },
    certificateKey,
    adminToken,
    tokenKey,
    frontProxy,
    ports,
  };
}

/** Writes the identity to `folder`. Only the owner can read the file. */
export async function saveIdentity(folder: string, identity: ClusterIdentity): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeKept(join(folder, fileName), identity);
}
