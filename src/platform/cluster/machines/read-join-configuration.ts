/**
 * Reads the join configuration (join-configuration.ts) from the API of a cluster, as `kubeadm join` does. It first
 * fetches the certificate authority, which must have the hash in the token, and then the configuration, over a
 * connection that is verified with this authority.
 */
import { must } from '../../../base/assert.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import type { KeyedCertificate } from '../../../cluster/topology/identity.ts';
import { findFirst, parseJsonPath } from '../../../kubernetes/api/json/json-path.ts';
import { readDocument } from '../../../kubernetes/api/yaml/read-document.ts';
import { unseal } from '../../io/crypto/sealed-text.ts';
import { ask, type Reply } from './ask.ts';
import { type JoinConfiguration, joinSecretName } from './join-configuration.ts';
import { hashOfAuthority, type JoinToken } from './join-token.ts';
import { requestCertificate } from './request-certificate.ts';

/** A join configuration that this machine has read, with what only this machine knows. */
export interface AcceptedJoinConfiguration extends JoinConfiguration {
  /** Resolves with a certificate for this machine. The first address is that at which the others reach it. */
  readonly certify: (addresses: readonly string[]) => Promise<KeyedCertificate>;
  /** The number that this machine had before it stopped. */
  readonly machine?: number | undefined;
  /** The address of this machine from which it has reached the cluster. */
  readonly ownAddress: string;
}

interface DataObject {
  readonly data?: Readonly<Record<string, string>>;
}

const authorityField = must(parseJsonPath('.clusters[0].cluster.certificate-authority-data'), 'a path');
const authorityPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info';
const joinSecretPath = `/api/v1/namespaces/kube-system/secrets/${joinSecretName}`;
const remedy = 'run `threemaster token` on a machine of the cluster, and use the command that it prints';

/** Throws ClusterOptionsError if the server is not the one that has made the token, or refuses it. */
export async function readJoinConfiguration(server: string, token: JoinToken): Promise<AcceptedJoinConfiguration> {
  if (!URL.canParse(server) || new URL(server).protocol !== 'https:') {
    throw new ClusterOptionsError(`server must be a URL such as https://10.0.0.1:6443, not ${server}`);
  }
  const ca = await readAuthority(server, token);
  const headers = { authorization: `Bearer ${token.bearer}` };
  const { status, object, ownAddress } = await ask<DataObject>(server, joinSecretPath, { ca, headers });
  if (status === 401) {
    throw new ClusterOptionsError(
      `${server} does not accept the token ${token.bearer.split('.')[0]}: it is wrong, or it has expired; ${remedy}`,
    );
  }
  const { invitation: sealed = '' } = object.data ?? {};
  if (status !== 200 || sealed === '') throw unexpected(server, { status, object });
  return {
    ...decrypt(server, sealed, token),
    ownAddress,
    certify: (addresses) => requestCertificate(server, { ca, headers }, addresses),
  };
}

function decrypt(server: string, sealed: string, { key }: JoinToken): JoinConfiguration {
  try {
    return JSON.parse(unseal(Buffer.from(sealed, 'base64').toString(), key)) as JoinConfiguration;
  } catch {
    throw new ClusterOptionsError(
      `the certificate key is wrong: it does not decrypt the certificates of the cluster at ${server}; ${remedy}`,
    );
  }
}

async function readAuthority(server: string, { authorityHash }: JoinToken): Promise<string> {
  const { status, object } = await ask<DataObject>(server, authorityPath, { rejectUnauthorized: false });
  const text = object.data?.['kubeconfig'];
  if (status !== 200 || text === undefined) throw unexpected(server, { status, object });
  const authority = Buffer.from(String(findFirst(authorityField, readDocument(text).tree)), 'base64').toString();
  const actual = hashOfAuthority(authority);
  if (actual.equals(authorityHash)) return authority;
  const hashes = `the CA certificate hash is sha256:${actual.toString('hex')}, not sha256:${authorityHash.toString('hex')}`;
  throw new ClusterOptionsError(
    `${server} did not issue this token: it has a different CA (${hashes}); check the server address, or ${remedy}`,
  );
}

function unexpected(
  server: string,
  { status, object }: Pick<Reply<DataObject>, 'status' | 'object'>,
): ClusterOptionsError {
  const reason = object.message ?? 'without a reason';
  return new ClusterOptionsError(`${server} does not let machines join: it responded with ${status}, ${reason}`);
}
