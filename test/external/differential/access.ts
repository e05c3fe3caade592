/** How a kube-apiserver of these tests is reached: on loopback, by an administrator with a token. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const adminToken = 'admin-token';

/** Writes a key and the token into `folder`, and returns the flags that every server needs. */
export function accessFlags(folder: string): readonly string[] {
  const key = join(folder, 'key');
  const tokens = join(folder, 'tokens');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(key, privateKey.export({ type: 'sec1', format: 'pem' }));
  writeFileSync(tokens, `${adminToken},admin,1,system:masters\n`);
  return [
    // Only a label: without an address, the real server does not start on a machine that has only loopback.
    '--advertise-address=192.0.2.1',
    '--endpoint-reconciler-type=none',
    '--authorization-mode=RBAC',
    '--bind-address=127.0.0.1',
    '--disable-admission-plugins=ServiceAccount',
    '--service-account-issuer=https://127.0.0.1',
    '--service-cluster-ip-range=10.0.0.0/24',
    `--token-auth-file=${tokens}`,
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
  ];
}

/** Writes a kubeconfig for the server at `port` into `folder`, and returns its path. */
export function writeKubeconfig(folder: string, port: number): string {
  const path = join(folder, `kubeconfig-${port}`);
  const config = {
    clusters: [{ name: 'real', cluster: { server: `https://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'admin', user: { token: adminToken } }],
    contexts: [{ name: 'real', context: { cluster: 'real', user: 'admin' } }],
    'current-context': 'real',
  };
  writeFileSync(path, JSON.stringify(config));
  return path;
}
