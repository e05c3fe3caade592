/**
 * The token with which a machine joins a cluster: `ID.SECRET.TRUST`. The first two parts are a bootstrap token of
 * Kubernetes. The third one has the hash of the cluster's certificate authority, so that the machine recognizes the
 * cluster, and the certificate key, which decrypts the join configuration (join-configuration.ts). The command `join`
 * also takes the three parts as `kubeadm join` does, with `--discovery-token-ca-cert-hash` and `--certificate-key`.
 */
import { createHash, randomInt, X509Certificate } from 'node:crypto';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';

export interface JoinToken {
  /** `ID.SECRET`, for the API server. */
  readonly bearer: string;
  readonly authorityHash: Buffer;
  readonly key: Buffer;
}

const hashBytes = 32;
const letters = 'abcdefghijklmnopqrstuvwxyz0123456789';

export function makeJoinToken(authority: string, key: Buffer): JoinToken {
  return { bearer: `${randomText(6)}.${randomText(16)}`, authorityHash: hashOfAuthority(authority), key };
}

/** Returns the hash of the public key, as kubeadm shows it. */
export function hashOfAuthority(authority: string): Buffer {
  const { publicKey } = new X509Certificate(authority);
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest();
}

export function formatJoinToken({ bearer, authorityHash, key }: JoinToken): string {
  return `${bearer}.${Buffer.concat([authorityHash, key]).toString('base64url')}`;
}

/** Throws ClusterOptionsError if the text is no such token. */
export function parseJoinToken(text: string): JoinToken {
  const { bearer = '', trust = '' } =
    /^(?<bearer>[a-z0-9]{6}\.[a-z0-9]{16})\.(?<trust>[\w-]+)$/.exec(text)?.groups ?? {};
  const bytes = Buffer.from(trust, 'base64url');
  if (bytes.length !== 2 * hashBytes) {
    throw new ClusterOptionsError('token must be one that a machine of the cluster has printed: `threemaster token`');
  }
  return { bearer, authorityHash: bytes.subarray(0, hashBytes), key: bytes.subarray(hashBytes) };
}

/** The flags of `kubeadm join` for a control plane. */
export interface JoinFlags {
  /** `ID.SECRET`, or a whole token. */
  readonly token: string;
  /** `sha256:` and hexadecimal digits. */
  readonly caCertHash?: string;
  /** Hexadecimal digits. */
  readonly certificateKey?: string;
}

/** Returns the flags for a whole token. */
export function flagsOfToken(text: string): Required<JoinFlags> {
  const { bearer, authorityHash, key } = parseJoinToken(text);
  return { token: bearer, caCertHash: `sha256:${authorityHash.toString('hex')}`, certificateKey: key.toString('hex') };
}

/** Returns the whole token. Throws ClusterOptionsError if a flag is missing or has another form. */
export function tokenOfFlags({ token, caCertHash, certificateKey }: JoinFlags): string {
  const isBearer = /^[a-z0-9]{6}\.[a-z0-9]{16}$/.test(token);
  if (caCertHash === undefined && certificateKey === undefined && !isBearer) return token;
  if (!isBearer) throw malformed('--token', 'the token must have the form abcdef.0123456789abcdef');
  const { hash = '' } = /^sha256:(?<hash>[\da-f]{64})$/i.exec(caCertHash ?? '')?.groups ?? {};
  if (hash === '')
    throw malformed(
      '--discovery-token-ca-cert-hash',
      'the CA certificate hash must be sha256: and 64 hexadecimal digits',
    );
  if (!/^[\da-f]{64}$/i.test(certificateKey ?? '')) {
    throw malformed('--certificate-key', 'the certificate key must be 64 hexadecimal digits');
  }
  const bytes = (digits = ''): Buffer => Buffer.from(digits, 'hex');
  return formatJoinToken({ bearer: token, authorityHash: bytes(hash), key: bytes(certificateKey) });
}

function malformed(flag: string, rule: string): ClusterOptionsError {
  return new ClusterOptionsError(`${rule}; copy ${flag} from the command that \`threemaster token\` prints`);
}

function randomText(length: number): string {
  return Array.from({ length }, () => letters[randomInt(letters.length)]).join('');
}
