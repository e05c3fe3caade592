/**
 * The Certificates port signs certificate requests with the key of the cluster's certificate authority. A port is an
 * actor's interface to I/O: the actor sends it commands and receives events from it. The port gets the key with the
 * arguments of its actor. It returns the content of a request. The actor decides whether the request is allowed.
 */

export interface Authority {
  /** PEM. */
  readonly certificate: string;
  /** PEM. Empty on machines that have joined: there, each command has the key in encrypted form. */
  readonly key: string;
  /** Decrypts the keys in commands (base64). */
  readonly secret?: string;
}

/** The Secret in kube-system, and its field, with the encrypted key of the authority. */
export const authoritySecret = { name: 'threemaster-authority', field: 'key' } as const;

/** The arguments of an actor with a Certificates port. */
export interface CertificateArgs {
  readonly authority: Authority;
}

export interface CertificateOrder {
  /** PKCS #10, PEM. */
  readonly request: string;
  /** The bits of the extension, numbered as in RFC 5280 section 4.2.1.3. The first one is the lowest. */
  readonly keyUsage: number;
  /** Object identifiers. */
  readonly extendedKeyUsage: readonly string[];
  readonly notBeforeMs: number;
  /** The certificate never outlives the authority. */
  readonly notAfterMs: number;
}

/** The subject of a request. */
export interface CertificateSubject {
  readonly commonName: string;
  readonly organizations: readonly string[];
  /** Alternative names by their type. */
  readonly names: Readonly<Record<'dns' | 'ip' | 'email' | 'uri', readonly string[]>>;
}

export type IssuedCertificate =
  /** `certificate` is PEM. */
  | { readonly type: 'issued'; readonly certificate: string; readonly subject: CertificateSubject }
  /** The request is malformed, or its signature is wrong. */
  | { readonly type: 'unreadable'; readonly message: string }
  /** This machine cannot read the key of the authority now. */
  | { readonly type: 'keyMissing' };

export type CertificateCommand = { readonly id: number; readonly sealedKey?: string } & CertificateOrder;
export type CertificateEvent = { readonly id: number } & IssuedCertificate;
