/** The tokens with which machines join, and what the invitation tells them. */
import { expect, test } from 'vitest';
import {
  flagsOfToken,
  formatJoinToken,
  hashOfAuthority,
  makeJoinToken,
  parseJoinToken,
  tokenOfFlags,
} from '../../../src/platform/cluster/machines/join-token.ts';
import { certificateKeyOf, makeIdentity, sharedOf } from '../../../src/platform/data-directory/identity.ts';
import { seal, unseal } from '../../../src/platform/io/crypto/sealed-text.ts';

test('a token identifies its cluster and decrypts data that other tokens cannot', async () => {
  const identity = await makeIdentity();
  const { authority } = identity.certificates;
  const text = formatJoinToken(makeJoinToken(authority, certificateKeyOf(identity)));
  const token = parseJoinToken(text);
  expect(token.authorityHash).toEqual(hashOfAuthority(authority));
  const sealed = seal('invitation', certificateKeyOf(identity));
  expect(unseal(sealed, token.key)).toBe('invitation');
  expect(() => unseal(sealed, certificateKeyOf(identity).reverse())).toThrow('authenticate');
  const flags = flagsOfToken(text);
  expect(flags.caCertHash).toMatch(/^sha256:[\da-f]{64}$/);
  expect(tokenOfFlags(flags)).toBe(text);
  expect(tokenOfFlags({ token: text })).toBe(text);
});

test('machines that join do not get the CA key, but can let others join', async () => {
  const identity = await makeIdentity();
  const shared = sharedOf(identity);
  expect(JSON.stringify(shared)).not.toContain(JSON.stringify(identity.certificates.authorityKey));
  const joined = { ...shared, certificates: { ...identity.certificates, authorityKey: '' } };
  expect(certificateKeyOf(joined)).toEqual(certificateKeyOf(identity));
});

test.each(['', 'abcdef.0123456789abcdef', 'abcdef.0123456789abcdef.short'])('%j is not a valid token', (text) => {
  expect(() => parseJoinToken(text)).toThrow('token must be one that a machine of the cluster has printed');
});

const token = 'abcdef.0123456789abcdef';
const digits = 'a'.repeat(64);
test.each([
  [{ token }, 'copy --discovery-token-ca-cert-hash from the command'],
  [{ token: 'abc', caCertHash: `sha256:${digits}`, certificateKey: digits }, 'the token must have the form'],
  [{ token, certificateKey: digits }, 'the CA certificate hash must be sha256: and 64 hexadecimal digits'],
  [{ token, caCertHash: digits, certificateKey: digits }, 'the CA certificate hash must be sha256:'],
  [{ token, caCertHash: `sha256:${digits}` }, 'the certificate key must be 64 hexadecimal digits'],
])('the incomplete flags %j are rejected', (flags, problem) => {
  expect(() => tokenOfFlags(flags)).toThrow(problem);
});
