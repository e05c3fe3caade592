/** The key for service account tokens. Signatures of the port can be verified with the published public key. */
import { createPublicKey, generateKeyPairSync, verify } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keySet } from '../../../src/control-plane/apiserver/access/tokens/issuer.ts';
import type { CryptoCommand, CryptoEvent } from '../../../src/kubernetes/ports/crypto-port.ts';
import { loadIdentity, makeIdentity, saveIdentity } from '../../../src/platform/data-directory/identity.ts';
import { readAcceptedKeys, readTokenKey } from '../../../src/platform/data-directory/token-keys.ts';
import { openTokenCrypto } from '../../../src/platform/io/crypto/token-crypto.ts';

const bytes = new TextEncoder().encode('header.claims');

test('a signature of the port verifies with the published key and with the port', async () => {
  const { tokenKey } = await makeIdentity();
  const events: CryptoEvent[] = [];
  const self = { path: 'master-0/apiserver', incarnation: 1 };
  const port = openTokenCrypto((event) => events.push(event as CryptoEvent), self, { tokenKey });
  const ask = (command: CryptoCommand): CryptoEvent => {
    port.handle(command);
    return events.at(-1) as CryptoEvent;
  };
  const signed = ask({ type: 'sign', id: 1, bytes });
  const signature = signed.type === 'signed' ? signed.signature : new Uint8Array(0);
  expect(signature).toHaveLength(64);
  const [jwk] = (keySet(tokenKey) as { keys: [{ kid: string }] }).keys;
  expect(jwk.kid).toBe(tokenKey.id);
  const key = createPublicKey({ key: jwk as never, format: 'jwk' });
  expect(verify('sha256', bytes, { key, dsaEncoding: 'ieee-p1363' }, signature)).toBe(true);
  expect(ask({ type: 'verify', id: 2, bytes, signature })).toEqual({ type: 'verified', id: 2, isValid: true });
  const other = new TextEncoder().encode('header.forged');
  expect(ask({ type: 'verify', id: 3, bytes: other, signature })).toMatchObject({ isValid: false });
  expect(ask({ type: 'verify', id: 4, bytes, signature: new Uint8Array(3) })).toMatchObject({ isValid: false });
});

test('a stored identity without a token key gets one, which is persisted', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-identity-'));
  try {
    const identity = await makeIdentity();
    await saveIdentity(folder, identity);
    expect((await loadIdentity(folder)).tokenKey).toEqual(identity.tokenKey);
    const path = join(folder, 'identity.json');
    const { tokenKey, ...former } = JSON.parse(readFileSync(path, 'utf8'));
    writeFileSync(path, JSON.stringify({ ...former, checksum: undefined }));
    const renewed = await loadIdentity(folder);
    expect(renewed.adminToken).toBe(identity.adminToken);
    expect(renewed.tokenKey.id).not.toBe(tokenKey.id);
    expect((await loadIdentity(folder)).tokenKey).toEqual(renewed.tokenKey);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

test.each([
  ['RS256', generateKeyPairSync('rsa', { modulusLength: 2048 })],
  ['ES384', generateKeyPairSync('ec', { namedCurve: 'P-384' })],
] as const)('a key of the user signs with %s, and tokens of accepted keys are valid, too', (algorithm, pair) => {
  const tokenKey = readTokenKey(pair.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString());
  expect(tokenKey.algorithm).toBe(algorithm);
  const events: CryptoEvent[] = [];
  const other = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const acceptedKeys = readAcceptedKeys(pair.publicKey.export({ type: 'spki', format: 'pem' }).toString());
  const ofOther = readTokenKey(other.privateKey.export({ type: 'sec1', format: 'pem' }).toString());
  const take = (event: unknown): void => void events.push(event as CryptoEvent);
  const self = { path: 'master-0/apiserver', incarnation: 1 };
  openTokenCrypto(take, self, { tokenKey }).handle({ type: 'sign', id: 1, bytes });
  const [signed] = events;
  const signature = signed?.type === 'signed' ? signed.signature : new Uint8Array(0);
  const [jwk] = (keySet(tokenKey) as { keys: [object] }).keys;
  const key = createPublicKey({ key: jwk as never, format: 'jwk' });
  expect(verify(algorithm.replace(/^../, 'sha'), bytes, { key, dsaEncoding: 'ieee-p1363' }, signature)).toBe(true);
  const question = { type: 'verify', bytes, signature, algorithm } as const;
  openTokenCrypto(take, self, { tokenKey: ofOther, acceptedKeys }).handle({ ...question, id: 2 });
  openTokenCrypto(take, self, { tokenKey: ofOther }).handle({ ...question, id: 3 });
  expect(events.slice(1)).toEqual([
    { type: 'verified', id: 2, isValid: true },
    { type: 'verified', id: 3, isValid: false },
  ]);
});
