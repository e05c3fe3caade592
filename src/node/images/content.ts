/** Types for building a container image from files in code, without a Dockerfile, and pushing it to a registry. */

/** The login of a registry. */
export interface Credential {
  readonly username: string;
  readonly password: string;
}

/** The content of one layer. */
export interface ImageLayer {
  /** Texts or bytes by their paths in the image. */
  readonly files?: Readonly<Record<string, string | Uint8Array>>;
  /** A folder of this machine. Its content is copied to the root of the image. Symbolic links are kept. */
  readonly directory?: string;
  /** Paths in lower layers that the image must not contain. */
  readonly removed?: readonly string[];
}

/** The content and settings of an image. `files`, `directory` and `removed` define its highest layer. */
export interface ImageContent extends ImageLayer {
  /** The lower layers, in order. */
  readonly layers?: readonly ImageLayer[];
  /** The program and its first arguments, such as `['node', '/app/main.mjs']`. */
  readonly entrypoint?: readonly string[];
  /** Default arguments, which a pod can replace. */
  readonly command?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Default: `/`. */
  readonly workingDirectory?: string;
  /** `USER[:GROUP]` as names or numbers. Default: root. Only Linux containers use it. */
  readonly user?: string;
  /** The signal that stops the program, such as `SIGQUIT`. Default: SIGTERM. Only Linux containers use it. */
  readonly stopSignal?: string;
  /** The user name and password for the registry. */
  readonly credentials?: Credential;
}

/** An image in a registry. */
export interface PushedImage {
  /** The name including the registry, for the field `image` of a container. */
  readonly image: string;
  /** The name including the digest. It always refers to exactly this image. */
  readonly imageId: string;
}
