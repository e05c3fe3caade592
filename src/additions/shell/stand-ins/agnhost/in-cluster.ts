/**
 * The access of a program in a pod to its cluster, with the token of its service account. Models client-go
 * rest.InClusterConfig.
 */
import { joinHostPort } from '../../../../base/host-port.ts';
import type { AsyncCall } from '../async-tool.ts';
import { ask, type Reply } from '../http-asking.ts';

const folder = '/var/run/secrets/kubernetes.io/serviceaccount';

export interface ClusterAccess {
  readonly url: string;
  readonly ca: string;
  /** Reads the token from its file each time, because the token is renewed. */
  token(): Promise<string>;
}

/** Rejects outside of a cluster. */
export async function accessOf({ env, fs }: AsyncCall): Promise<ClusterAccess> {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '' } = env;
  if (host === '' || port === '')
    throw new Error(
      'unable to load in-cluster configuration, KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined',
    );
  const token = async (): Promise<string> => (await fs.readText(`${folder}/token`)).trim();
  await token();
  return {
    url: `https://${joinHostPort(host, port)}`,
    ca: await fs.readText(`${folder}/ca.crt`),
    token,
  };
}

const responseMs = 30_000;

export async function askCluster(
  { container }: AsyncCall,
  { url, ca, token }: ClusterAccess,
  path: string,
): Promise<Reply> {
  const headers = { Authorization: `Bearer ${await token()}`, Accept: 'application/json' };
  return ask(container, new URL(path, url), { headers, ca, timeoutMs: responseMs });
}
