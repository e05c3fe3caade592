/**
 * Creates the system Services. API servers write the endpoints of `kubernetes` (../endpoint-reconciler.ts), and the
 * name server those of `kube-dns`. Models kubernetes pkg/controlplane/controller/kubernetesservice.
 */

import { must } from '../../../../base/assert.ts';
import { defaultServiceNetwork, nameServerAddress } from '../../../../base/service-network.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { isAlreadyExists, isInvalid } from '../../../../kubernetes/api/status-errors.ts';
import { apiServerService } from '../../../../kubernetes/kinds/endpoints/server-addresses.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { addressInRange, configuredRanges } from '../../objects/storage/service-ranges.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';
import { createObject } from '../../requests/handlers/create.ts';

const nameServer = { name: 'kube-dns', namespace: 'kube-system' };

export function* ensureServices(environment: RequestEnvironment): Flow<void> {
  const { address, serviceNetwork = defaultServiceNetwork } = environment.settings;
  const port = Number(address.split(':')[1]) || 6443;
  yield* ensureService(environment, {
    metadata: { ...apiServerService, labels: { component: 'apiserver', provider: 'kubernetes' } },
    clusterIP: addressInRange(must(configuredRanges(environment.settings)[0], 'a primary range'), 1),
    ports: [{ name: 'https', port: 443, protocol: 'TCP', targetPort: port }],
  });
  if (environment.settings.flags?.isAlone === true) return;
  yield* ensureService(environment, {
    metadata: {
      ...nameServer,
      labels: { 'k8s-app': 'kube-dns', 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
    },
    clusterIP: nameServerAddress(serviceNetwork),
    ports: [
      { name: 'dns', port: 53, protocol: 'UDP', targetPort: 53 },
      { name: 'dns-tcp', port: 53, protocol: 'TCP', targetPort: 53 },
    ],
  });
}

interface SystemService {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly labels: object };
  readonly clusterIP: string;
  readonly ports: readonly object[];
}

function* ensureService(environment: RequestEnvironment, { metadata, clusterIP, ports }: SystemService): Flow<void> {
  const { name, namespace } = metadata;
  const served = environment.catalog.mustServe({ group: '', version: 'v1', resource: 'services' });
  if (environment.cache.get(served.stored, namespace, name) !== undefined) return;
  const spec = { clusterIP, clusterIPs: [clusterIP], ports };
  const object = { kind: 'Service', apiVersion: 'v1', metadata, spec, status: { loadBalancer: {} } };
  try {
    yield* createObject(environment, {
      served,
      object: object as AnyObject,
      namespace,
      fence: null,
      isDryRun: false,
      ownership: { type: 'update', manager: 'kube-apiserver', subresource: '', isReset: false },
    });
  } catch (error: unknown) {
    // Another API server has created the Service. Then either its name or its address is taken.
    if (!isAlreadyExists(error) && !isInvalid(error)) throw error;
  }
}
