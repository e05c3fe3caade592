/**
 * The join configuration is what a machine needs to join a cluster: how to reach the etcd, and the identity that all
 * masters share. This file builds the Kubernetes objects that publish it. It is stored in a Secret that only holders of
 * a join token can read, and it is encrypted with a key that only the token has.
 *
 * The key of the certificate authority is not part of it. A machine that joins makes its own key, and asks for a
 * certificate with a CertificateSigningRequest. The key of the authority is in another Secret. Only the master that
 * runs the controllers reads it, when there is something to sign, so any master can take over if the first machine
 * fails.
 */

import { must } from '../../../base/assert.ts';
import type { EtcdOptions } from '../../../cluster/options/etcd-options.ts';
import type { CheckedOptions } from '../../../cluster/options/options.ts';
import type { ProfileName } from '../../../cluster/options/timing.ts';
import type { NewObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { formatKubeconfig, kubeconfig } from '../../../kubernetes/http/kubeconfig.ts';
import { authoritySecret } from '../../../kubernetes/ports/certificate-port.ts';
import type { SharedIdentity } from '../../data-directory/identity.ts';
import { seal } from '../../io/crypto/sealed-text.ts';
import type { JoinToken } from './join-token.ts';

export interface JoinConfiguration {
  readonly name: string;
  readonly profile: ProfileName;
  readonly etcd: EtcdOptions;
  /** The default runtime of machines that join. Absent in join configurations of earlier versions. */
  readonly runtime?: CheckedOptions['runtime'] | undefined;
  readonly identity: SharedIdentity;
}

/** Returns the options that the first machine decides for all. */
export function commonOptions({
  name,
  profile,
  etcd,
}: CheckedOptions): Omit<JoinConfiguration, 'identity' | 'runtime'> {
  const { endpoints, credentials, prefix } = must(etcd, 'machines share an etcd');
  return { name, profile, etcd: { endpoints, ...credentials, prefix } };
}

export const joinSecretName = 'threemaster-invitation';
const joiningGroup = 'system:bootstrappers:threemaster:machines';
const permissionsGroup = 'rbac.authorization.k8s.io';
const permissionsVersion = `${permissionsGroup}/v1`;

/** Returns the objects for machines that join, in the form in which kubeadm makes them. */
export function objectsForJoining(
  joinConfiguration: JoinConfiguration,
  { bearer, key }: JoinToken,
  authorityKey: string,
  endMs: number,
  url: string,
): NewObject[] {
  const [id = '', secret = ''] = bearer.split('.');
  const place = {
    name: '',
    server: url,
    authorityCertificate: joinConfiguration.identity.certificates.authority,
    namespace: '',
  };
  return [
    publicObject('ConfigMap', 'cluster-info', {
      data: { kubeconfig: formatKubeconfig(kubeconfig({ ...place, userName: '' })) },
    }),
    ...readableBy('kube-public', 'kubeadm:bootstrap-signer-clusterinfo', 'configmaps', 'cluster-info', [
      'system:unauthenticated',
      'system:bootstrappers',
    ]),
    sealedSecret(joinSecretName, 'invitation', JSON.stringify(joinConfiguration), key),
    // A machine that has joined does not have the key of the authority, so it leaves this Secret as it is.
    ...(authorityKey === '' ? [] : [sealedSecret(authoritySecret.name, authoritySecret.field, authorityKey, key)]),
    ...signingPermissions(),
    ...readableBy('kube-system', 'threemaster:machines', 'secrets', joinSecretName, [joiningGroup]),
    {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: `bootstrap-token-${id}`, namespace: 'kube-system' },
      type: 'bootstrap.kubernetes.io/token',
      stringData: {
        description: 'lets machines join the cluster',
        'token-id': id,
        'token-secret': secret,
        expiration: new Date(endMs).toISOString(),
        'usage-bootstrap-authentication': 'true',
        'auth-extra-groups': joiningGroup,
      },
    },
  ];
}

function publicObject(kind: string, name: string, content: object): NewObject {
  return { apiVersion: 'v1', kind, metadata: { name, namespace: 'kube-public' }, ...content };
}

/** Returns a Secret with a field that only holders of the key can read. */
function sealedSecret(name: string, field: string, text: string, key: Buffer): NewObject {
  const data = { [field]: Buffer.from(seal(text, key)).toString('base64') };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, namespace: 'kube-system' }, data };
}

/** Returns a role and its binding, which let machines that join get their certificate. */
function signingPermissions(): NewObject[] {
  const metadata = { name: 'threemaster:machines' };
  const apiGroups = ['certificates.k8s.io'];
  const rules = [
    { apiGroups, resources: ['certificatesigningrequests'], verbs: ['create', 'get'] },
    { apiGroups, resources: ['certificatesigningrequests/machine'], verbs: ['create'] },
  ];
  return [
    { apiVersion: permissionsVersion, kind: 'ClusterRole', metadata, rules },
    {
      apiVersion: permissionsVersion,
      kind: 'ClusterRoleBinding',
      metadata,
      roleRef: { apiGroup: permissionsGroup, kind: 'ClusterRole', name: metadata.name },
      subjects: [{ apiGroup: permissionsGroup, kind: 'Group', name: joiningGroup }],
    },
  ];
}

/** Returns a role and its binding, which let groups read one object. */
function readableBy(
  namespace: string,
  name: string,
  resource: string,
  resourceName: string,
  groups: readonly string[],
): NewObject[] {
  const apiVersion = permissionsVersion;
  const apiGroup = permissionsGroup;
  const metadata = { name, namespace };
  const rules = [{ apiGroups: [''], resources: [resource], resourceNames: [resourceName], verbs: ['get'] }];
  return [
    { apiVersion, kind: 'Role', metadata, rules },
    {
      apiVersion,
      kind: 'RoleBinding',
      metadata,
      roleRef: { apiGroup, kind: 'Role', name },
      subjects: groups.map((group) => ({ apiGroup, kind: 'Group', name: group })),
    },
  ];
}
