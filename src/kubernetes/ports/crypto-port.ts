/**
 * An API server uses the Crypto port to sign tokens with the cluster's token key. A port is an actor's interface to
 * I/O: the actor sends it commands and receives events from it. The port gets the key with the arguments of its actor,
 * so the actor itself handles only bytes. The signatures are those of JSON Web Tokens (RFC 7518 section 3).
 */

/** How a token can be signed. The cluster's own keys use ES256: P-256, SHA-256, 64 bytes. */
export const signatureAlgorithms = ['ES256', 'ES384', 'ES512', 'RS256'] as const;
export type SignatureAlgorithm = (typeof signatureAlgorithms)[number];

/** The key for the tokens of service accounts. There is one per cluster, which all masters use. */
export interface TokenKey {
  /** The id of the key in the headers of tokens. */
  readonly id: string;
  /** PKCS #8, PEM. */
  readonly privateKey: string;
  /** The coordinates of the public key, as base64url. Empty for an RSA key. */
  readonly x: string;
  readonly y: string;
  /** Absent: ES256. */
  readonly algorithm?: SignatureAlgorithm;
  /** The modulus and the exponent of an RSA key, as base64url. */
  readonly n?: string;
  readonly e?: string;
}

/** A key whose tokens are accepted, although the cluster does not sign with it. */
export interface AcceptedKey {
  readonly algorithm: SignatureAlgorithm;
  /** SPKI, PEM. */
  readonly publicKey: string;
}

/** The arguments of an actor with a Crypto port. */
export interface CryptoArgs {
  readonly tokenKey: TokenKey;
  /** Absent: only tokens of `tokenKey` are accepted. */
  readonly acceptedKeys?: readonly AcceptedKey[];
}

/** The event has the same `id`. */
export type CryptoCommand =
  | { readonly type: 'sign'; readonly id: number; readonly bytes: Uint8Array }
  | {
      readonly type: 'verify';
      readonly id: number;
      readonly bytes: Uint8Array;
      readonly signature: Uint8Array;
      /** Absent: ES256. */
      readonly algorithm?: SignatureAlgorithm;
    };

export type CryptoEvent =
  | { readonly type: 'signed'; readonly id: number; readonly signature: Uint8Array }
  | { readonly type: 'verified'; readonly id: number; readonly isValid: boolean };
