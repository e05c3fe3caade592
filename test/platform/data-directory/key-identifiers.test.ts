/** Clients that verify strictly need key identifiers in all certificates, also in those of older data directories. */
import 'reflect-metadata';
import { X509Certificate as NodeCertificate } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { AuthorityKeyIdentifierExtension, SubjectKeyIdentifierExtension, X509Certificate } from '@peculiar/x509';
import { extract } from 'tar';
import { expect, onTestFinished, test } from 'vitest';
import { selfSigned } from '../../../src/additions/shell/stand-ins/self-signed.ts';
import type { ClusterIdentity } from '../../../src/cluster/topology/identity.ts';
import { makeClientCertificate, makeMachineRequest } from '../../../src/platform/data-directory/certificates.ts';
import { loadIdentity, makeIdentity } from '../../../src/platform/data-directory/identity.ts';
import { issue } from '../../../src/platform/io/crypto/certificate-work.ts';

function keyId(certificate: string): string | undefined {
  return new X509Certificate(certificate).getExtension(SubjectKeyIdentifierExtension)?.keyId;
}

function expectIssued(certificate: string, authority: string): void {
  expect(keyId(authority)).toMatch(/^[\da-f]{40}$/);
  expect(new X509Certificate(certificate).getExtension(AuthorityKeyIdentifierExtension)?.keyId).toBe(keyId(authority));
}

test('new certificates name the key of their CA', async () => {
  const { certificates, frontProxy } = await makeIdentity();
  const { authority, authorityKey } = certificates;
  expectIssued(certificates.server, authority);
  expectIssued(frontProxy.certificate, frontProxy.authority);
  expectIssued((await makeClientCertificate(certificates, 'ann', [])).certificate, authority);
  const { request } = await makeMachineRequest(['127.0.0.1']);
  const order = { request, notBeforeMs: 0, notAfterMs: 1_000, keyUsage: 1, extendedKeyUsage: [] };
  const issued = await issue({ authority: { certificate: authority, key: authorityKey }, order });
  expectIssued(issued.type === 'issued' ? issued.certificate : '', authority);
  expect(keyId(selfSigned({ hostname: 'web', address: '127.0.0.2' }).cert)).toBeDefined();
});

test('an older data directory gets key identifiers, and its former CA certificate remains valid', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'threemaster-identity-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const file = fileURLToPath(new URL('../../support/fixtures/data-directories/one.tar.gz', import.meta.url));
  await extract({ file, cwd, filter: (path) => basename(path) === 'identity.json' });
  const path = join(cwd, readdirSync(cwd, { recursive: true, encoding: 'utf8' }).at(-1) ?? '');
  const former = (JSON.parse(readFileSync(path, 'utf8')) as ClusterIdentity).certificates;
  expect(keyId(former.authority)).toBeUndefined();
  const { certificates, frontProxy } = await loadIdentity(dirname(path));
  expectIssued(certificates.server, certificates.authority);
  expectIssued(frontProxy.certificate, frontProxy.authority);
  for (const [leaf, authority] of [
    [certificates.server, former.authority],
    [former.server, certificates.authority],
  ] as const) {
    const [certificate, issuer] = [new NodeCertificate(leaf), new NodeCertificate(authority)];
    expect([certificate.checkIssued(issuer), certificate.verify(issuer.publicKey)]).toEqual([true, true]);
    expect(certificate.subjectAltName).toBe(new NodeCertificate(former.server).subjectAltName);
  }
  expect((await loadIdentity(dirname(path))).certificates).toEqual(certificates);
});
