/**
 * The FlowSchemas and PriorityLevelConfigurations that a cluster has besides the mandatory ones. Users' FlowSchemas
 * often name these levels. Models apiserver pkg/apis/flowcontrol/bootstrap/default.go.
 */
import { everything, initialObject } from './mandatory.ts';

/** Name, shares, lendable percent, queues and hand size. */
const levels = [
  ['global-default', 20, 50, 128, 6],
  ['leader-election', 10, 0, 16, 4],
  ['node-high', 40, 25, 64, 6],
  ['system', 30, 33, 64, 6],
  ['workload-high', 40, 50, 128, 6],
  ['workload-low', 100, 90, 128, 6],
] as const;

const group = (name: string): object => ({ kind: 'Group', group: { name: `system:${name}` } });
const user = (name: string): object => ({ kind: 'User', user: { name: `system:${name}` } });
const everybody = [group('unauthenticated'), group('authenticated')];
const manager = user('kube-controller-manager');
const scheduler = user('kube-scheduler');
const systemAccounts = { kind: 'ServiceAccount', serviceAccount: { namespace: 'kube-system', name: '*' } };

const leases = { verbs: ['*'], apiGroups: ['coordination.k8s.io'], resources: ['leases'], namespaces: ['*'] };
const nodes = { ...leases, apiGroups: [''], resources: ['nodes', 'nodes/status'], clusterScope: true };
const elections = { resourceRules: [{ ...leases, verbs: ['get', 'create', 'update'] }] };
const probes = { nonResourceRules: [{ verbs: ['get'], nonResourceURLs: ['/healthz', '/readyz', '/livez'] }] };

/** Name, level, precedence, distinguisher, subjects and requests. */
const schemas = [
  ['probes', 'exempt', 2, null, everybody, probes],
  ['system-leader-election', 'leader-election', 100, 'ByUser', [manager, scheduler, systemAccounts], elections],
  ['system-node-high', 'node-high', 400, 'ByUser', [group('nodes')], { resourceRules: [nodes, leases] }],
  ['system-nodes', 'system', 500, 'ByUser', [group('nodes')], everything],
  ['kube-controller-manager', 'workload-high', 800, 'ByNamespace', [manager], everything],
  ['kube-scheduler', 'workload-high', 800, 'ByNamespace', [scheduler], everything],
  ['kube-system-service-accounts', 'workload-high', 900, 'ByNamespace', [systemAccounts], everything],
  ['service-accounts', 'workload-low', 9000, 'ByUser', [group('serviceaccounts')], everything],
  ['global-default', 'global-default', 9900, 'ByUser', everybody, everything],
] as const;

export function suggestedObjects(): Readonly<Record<'flowschemas' | 'prioritylevelconfigurations', readonly object[]>> {
  return {
    flowschemas: schemas.map(([name, level, matchingPrecedence, type, subjects, requests]) =>
      initialObject('FlowSchema', name, {
        priorityLevelConfiguration: { name: level },
        matchingPrecedence,
        ...(type === null ? {} : { distinguisherMethod: { type } }),
        rules: [{ subjects, ...requests }],
      }),
    ),
    prioritylevelconfigurations: levels.map(([name, nominalConcurrencyShares, lendablePercent, queues, handSize]) => {
      const limitResponse = { type: 'Queue', queuing: { queues, handSize, queueLengthLimit: 50 } };
      const limited = { nominalConcurrencyShares, limitResponse, lendablePercent };
      return initialObject('PriorityLevelConfiguration', name, { type: 'Limited', limited });
    }),
  };
}
