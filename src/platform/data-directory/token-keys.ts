/** Keys for the tokens of service accounts, from PEM strings. */
import { createHash, createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from 'node:crypto';
import type { AcceptedKey, SignatureAlgorithm, TokenKey } from '../../kubernetes/ports/crypto-port.ts';

/** The algorithms of elliptic curves, by the name that OpenSSL gives the curve. */
const algorithmsOfCurves: Readonly<Record<string, SignatureAlgorithm>> = {
  prime256v1: 'ES256',
  secp384r1: 'ES384',
  secp521r1: 'ES512',
};
const pemBlocks = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]+?-----END \1-----/g;

/**
 * Makes a key for a new cluster. It is read from its text, because a generated KeyObject shares a lock with the job
 * that made it. Node.js stops for ever if the garbage collector frees that job while the key is exported as a JWK.
 */
export function makeTokenKey(): TokenKey {
  const { privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return readTokenKey(privateKey);
}

/** Reads a private key. Throws if the text contains none, or one that cannot sign tokens. */
export function readTokenKey(pem: string): TokenKey {
  return tokenKeyFrom(createPrivateKey(pem));
}

/**
 * Reads all public keys of a file. The file can have public keys, private keys and certificates. Throws if the file
 * contains none, or one that cannot verify tokens.
 */
export function readAcceptedKeys(pem: string): readonly AcceptedKey[] {
  const blocks = (pem.match(pemBlocks) ?? []).filter((block) => !block.includes('BEGIN EC PARAMETERS'));
  if (blocks.length === 0) throw new Error('it has no line that starts with -----BEGIN');
  return blocks.map((block) => {
    const key = createPublicKey(block);
    return { algorithm: algorithmOf(key), publicKey: key.export({ type: 'spki', format: 'pem' }).toString() };
  });
}

function tokenKeyFrom(privateKey: KeyObject): TokenKey {
  const algorithm = algorithmOf(privateKey);
  const publicKey = createPublicKey(privateKey);
  const { x = '', y = '', n, e } = publicKey.export({ format: 'jwk' });
  // As in kube-apiserver, the id is a digest of the public key.
  const id = createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
  return {
    id,
    privateKey: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    x,
    y,
    ...(algorithm === 'ES256' ? {} : { algorithm }),
    ...(n === undefined || e === undefined ? {} : { n, e }),
  };
}

function algorithmOf({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): SignatureAlgorithm {
  const algorithm = type === 'rsa' ? 'RS256' : algorithmsOfCurves[details?.namedCurve ?? ''];
  if (algorithm === undefined) {
    throw new Error(`tokens need an RSA key or one of the curves P-256, P-384 and P-521, not a key of type ${type}`);
  }
  return algorithm;
}
