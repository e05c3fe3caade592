/**
 * The certificate of the front proxy has its own certificate authority, so that no client of the cluster can claim
 * another identity.
 */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadIdentity, makeIdentity, saveIdentity } from '../../../src/platform/data-directory/identity.ts';

test('the front proxy has its own CA', async () => {
  const { certificates, frontProxy } = await makeIdentity();
  const certificate = new X509Certificate(frontProxy.certificate);
  expect(certificate.subject).toBe('CN=front-proxy-client');
  expect(certificate.verify(new X509Certificate(frontProxy.authority).publicKey)).toBe(true);
  expect(certificate.verify(new X509Certificate(certificates.authority).publicKey)).toBe(false);
});

test('a stored identity without a front proxy gets one, which is persisted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-identity-'));
  try {
    await saveIdentity(folder, await makeIdentity());
    const path = join(folder, 'identity.json');
    const { frontProxy, ...former } = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, JSON.stringify({ ...former, checksum: undefined }));
    const renewed = await loadIdentity(folder);
    expect(renewed.tokenKey).toEqual(former.tokenKey);
    expect(renewed.frontProxy.certificate).not.toBe(frontProxy.certificate);
    expect((await loadIdentity(folder)).frontProxy).toEqual(renewed.frontProxy);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});
