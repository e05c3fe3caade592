/**
 * The interface through which the parts of a cluster use the JavaScript runtime and the operating system, so that they
 * need not import Node.js. `Platform` (../lifecycle/platform.ts) extends it with the ways to start a cluster.
 */

import type { Shell } from '../../base/shell-word.ts';
import type { AcceptedKey, TokenKey } from '../../kubernetes/ports/crypto-port.ts';
import type { FabricEnvironment } from '../../runtime/fabric/environment.ts';
import { ClusterOptionsError } from './options-error.ts';

export interface Environment extends FabricEnvironment {
  /** Null in a browser. */
  readonly os: OperatingSystem | null;
}

export interface OperatingSystem {
  readonly hasNamespaces: boolean;
  readonly hasLoopbackNetwork: boolean;
  /** Returns whether a certificate (PEM) is valid for all of these IP addresses. */
  certifies(certificate: string, addresses: readonly string[]): boolean;
  readonly pem: PemReader;
  processors(): number;
  /** Returns the shell into which the user types commands. */
  shell(): Shell;
  joinPath(...parts: readonly string[]): string;
  absolutePath(path: string): string;
  /** Returns the absolute path of a `file:` URL, or of a path that is relative to `folder` or begins with `~/`. */
  pathOf(location: string | URL, folder?: string): string;
  fileUrl(path: string): string;
  /** Returns null if nothing is at the path. */
  fileType(path: string): 'file' | 'folder' | null;
  namesIn(folder: string): readonly string[];
  /** Resolves with the manifests of a kustomization, or with null if neither kustomize nor kubectl is installed. */
  kustomize(folder: string): Promise<string | null>;
  /** Returns why nothing may be written to a path that belongs to a data directory, or null. */
  dataFileProblem(path: string): string | null;
  /** Rejects with TextFileError, also for a file of more than `bytesMax`, which is not read. */
  readTextFile(location: string | URL, bytesMax: number): Promise<string>;
  /** Resolves with `port`, or with a free port if it is 0. Rejects if nothing can listen there. */
  listenablePort(host: string, port: number): Promise<number>;
}

/** Reads certificates and keys in PEM format. Each method throws if it cannot read its text. */
export interface PemReader {
  checkCertificate(certificate: string): void;
  isKeyOf(certificate: string, key: string): boolean;
  readTokenKey(key: string): TokenKey;
  readAcceptedKeys(keys: string): readonly AcceptedKey[];
}

/** Returns a part of the platform that only Node.js has. Throws ClusterOptionsError, which names `use`, without it. */
export function needed<Part>(part: Part | null, use: string): Part {
  if (part !== null) return part;
  throw new ClusterOptionsError(`${use} needs Node.js: this platform runs simulated clusters without files or sockets`);
}
