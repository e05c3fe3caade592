/** The option `etcd`: an etcd outside of the cluster that has its data. */

import {
  anything,
  argumentProblem,
  type Check,
  exactFields,
  secret,
  text,
  textMatching,
} from '../../base/argument-checks.ts';
import type { GrpcCredentials } from '../../runtime/ports/grpc-client-port.ts';
import { defaultEtcdPrefix } from '../../store/etcd/client/key-space.ts';
import type { PemReader } from './environment.ts';

export interface EtcdOptions {
  /** The URLs of the members: `https://10.0.0.1:2379`. The default port is 2379. */
  readonly endpoints: readonly string[];
  /**
   * The certificate of the authority that has signed those of the etcd, in PEM format. Default: those of the machine.
   */
  readonly ca?: string;
  /** The certificate and the key with which the cluster identifies itself, in PEM format. */
  readonly cert?: string;
  readonly key?: string;
  /** All keys of the cluster begin with this text. Default: `/registry`, as in kube-apiserver. */
  readonly prefix?: string;
}

export interface CheckedEtcd {
  readonly endpoints: readonly string[];
  readonly credentials: GrpcCredentials;
  /** Begins with a slash and does not end with one. */
  readonly prefix: string;
}

const pem = secret(
  textMatching(/^$|-----BEGIN /, 'the contents of a PEM file, which has a line that starts with -----BEGIN'),
);
export const etcdShape: Check = exactFields({ endpoints: anything }, { ca: pem, cert: pem, key: pem, prefix: text() });
const etcdPort = '2379';
/** The ports that URLs leave out. */
const schemePorts: Readonly<Record<string, string>> = { 'http:': '80', 'https:': '443' };

/** Fills in defaults. Returns a string that says what is wrong if something is not allowed. */
export function checkEtcdOptions(options: EtcdOptions, reader: PemReader): CheckedEtcd | string {
  const malformed = argumentProblem('etcd', etcdShape, options);
  if (malformed !== null) return malformed;
  const { endpoints, ca = '', cert = '', key = '', prefix = defaultEtcdPrefix } = options;
  if (!Array.isArray(endpoints) || endpoints.length === 0) {
    return 'etcd.endpoints must be a list of URLs such as https://10.0.0.1:2379';
  }
  const checked = endpoints.map(endpointOf);
  const wrong = checked.indexOf(null);
  if (wrong !== -1) {
    return `etcd.endpoints must have URLs such as https://10.0.0.1:2379, not ${JSON.stringify(endpoints[wrong])}`;
  }
  if ((cert === '') !== (key === '')) return 'etcd.cert and etcd.key must be set together';
  const problem = certificateProblem({ ca, cert, key }, reader);
  if (problem !== null) return problem;
  const parts = prefix.split('/').filter((part) => part !== '');
  if (parts.length === 0 || !/^[!-~]+$/.test(parts.join('/'))) {
    return `etcd.prefix must be a path of visible ASCII characters such as /registry, not ${JSON.stringify(prefix)}`;
  }
  return {
    endpoints: checked.flatMap((endpoint) => endpoint ?? []),
    credentials: { ca, cert, key },
    prefix: `/${parts.join('/')}`,
  };
}

function certificateProblem({ ca, cert, key }: GrpcCredentials, reader: PemReader): string | null {
  try {
    if (ca !== '') reader.checkCertificate(ca);
    const isWhole = cert === '' || reader.isKeyOf(cert, key);
    return isWhole ? null : 'etcd.key is not the key of etcd.cert';
  } catch (error) {
    return `etcd.ca, etcd.cert or etcd.key cannot be read: ${(error as Error).message}`;
  }
}

/** Returns the URL with its port, or null if it is not allowed. */
function endpointOf(url: unknown): string | null {
  if (typeof url !== 'string' || !URL.canParse(url)) return null;
  const { protocol, hostname, port, pathname, search, username } = new URL(url);
  const schemePort = schemePorts[protocol];
  if (schemePort === undefined || hostname === '' || pathname !== '/' || search !== '' || username !== '') return null;
  const isNamed = new RegExp(`:${schemePort}/?$`).test(url);
  return `${protocol}//${hostname}:${port !== '' ? port : isNamed ? schemePort : etcdPort}`;
}
