/**
 * Specs of the stress workload `conformance` for the kubelet, after the Kubernetes pages "Pod Lifecycle" and
 * "Node-pressure Eviction". Each spec is a short script that creates objects and waits for the expected states (see
 * `spec.ts`).
 */

import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import { condition, type Pattern, positive, present } from '../core/conformance/pattern.ts';
import { shareOf } from '../core/manifests.ts';
import { createPod, type PodParts, phase, ready, requests, type SpecContext, type Specs } from './spec.ts';

const fails = { exec: { command: ['false'] } };
const once = { restartPolicy: 'Never' };
const quick = { periodSeconds: 1, failureThreshold: 1 };
const restarted = main({ restartCount: positive, lastState: { terminated: present } });
const kept = { finalizers: ['stress.threemaster.dev/kept'] };

export const kubeletSpecs: Specs = {
  'a running pod reports its class, its addresses and its conditions': async (it) => {
    const amounts = { cpu: '10m', memory: '10Mi' };
    const [qosClass, resources] = it.random.pick([
      ['BestEffort', {}],
      ['Burstable', { requests: amounts }],
      ['Guaranteed', { limits: amounts }],
    ] as const);
    const types = ['PodScheduled', 'PodReadyToStartContainers', 'Initialized', 'ContainersReady', 'Ready'];
    const conditions = types.map((type) => ({ type, status: 'True', lastTransitionTime: present }));
    const container = { started: true, restartCount: 0, imageID: /./, state: { running: { startedAt: present } } };
    const addresses = { hostIP: /\d/, hostIPs: [{ ip: /\d/ }], podIPs: [{ ip: /\d/ }] };
    const status = { qosClass, conditions, observedGeneration: 1, containerStatuses: [container], ...addresses };
    await run(it, { container: { resources } }, { status });
  },
  'a container that fails is restarted after a delay, and its last exit is kept': async (it) => {
    const allow = it.forbid('Pod', 'pod', phase('Failed'));
    const pod = { restartPolicy: it.random.pick(['Always', 'OnFailure']) };
    const behaviour = { 'run-ms': 50, 'exit-code': 3, 'exit-message': 'why' };
    const lastState = { terminated: { exitCode: 3, reason: 'Error', message: 'why', finishedAt: present } };
    await run(it, { pod, behaviour }, main({ restartCount: positive, lastState, ...waits('CrashLoopBackOff') }));
    allow();
    await remove(it, 'pod');
  },
  'a container that must not be restarted gives its pod the final phase': async (it) => {
    it.forbid('Pod', 'pod', restarted);
    const [restartPolicy, exitCode, name] = it.random.pick([
      ['Never', 3, 'Failed'],
      ['OnFailure', 0, 'Succeeded'],
    ] as const);
    const behaviour = { 'run-ms': 50, 'exit-code': exitCode };
    await run(it, { pod: { restartPolicy }, behaviour }, phase(name));
    await it.expect('Pod', 'pod', main({ ready: false, started: false, state: { terminated: { exitCode } } }));
  },
  'the rules of a container for restarts come before the policy of its pod': async (it) => {
    const action = it.random.pick(['Restart', 'RestartAllContainers']);
    const rules = [{ action, exitCodes: { operator: 'In', values: [42] } }];
    const parts = { pod: once, container: { ...once, restartPolicyRules: rules } };
    await createPod(it, 'other', { ...parts, behaviour: { 'run-ms': 50, 'exit-code': 1 } });
    await run(it, { ...parts, behaviour: { 'run-ms': 300, 'exit-code': 42 } }, main({ restartCount: positive }));
    await remove(it, 'pod');
    await it.expect('Pod', 'other', phase('Failed'));
  },
  'a failed init container keeps the others from starting': async (it) => {
    it.forbid('Pod', 'pod', main({ state: { running: present } }));
    const initContainers = ['true', 'false', 'true'].map((word, index) => ({
      name: `init-${index}`,
      image: 'init',
      command: [word],
    }));
    const states = [{ terminated: { exitCode: 0 } }, { terminated: { exitCode: 1 } }, { waiting: present }];
    const initContainerStatuses = states.map((state, index) => ({ name: `init-${index}`, state }));
    await run(it, { pod: { ...once, initContainers } }, { status: { phase: 'Failed', initContainerStatuses } });
    await it.expect('Pod', 'pod', condition('Initialized', 'False'));
  },
  'a sidecar ends with the other containers': async (it) => {
    const initContainers = [{ name: 'sidecar', image: 'web', restartPolicy: 'Always' }];
    const status = { phase: 'Succeeded', initContainerStatuses: [{ state: { terminated: present } }] };
    await run(it, { pod: { ...once, initContainers }, behaviour: { 'run-ms.main': 100 } }, { status });
  },
  'a failed liveness or startup probe restarts the container': async (it) => {
    const probe = it.random.pick(['livenessProbe', 'startupProbe']);
    if (probe === 'startupProbe') it.forbid('Pod', 'pod', ready);
    await run(it, { container: { [probe]: { ...fails, ...quick } } }, restarted);
    await remove(it, 'pod');
  },
  'a readiness probe decides whether the pod is Ready, and restarts nothing': async (it) => {
    it.forbid('Pod', 'pod', restarted);
    const action = it.random.pick([{ httpGet: { port: 'web' } }, { tcpSocket: { port: 80 } }, { grpc: { port: 80 } }]);
    const container = { ports: [{ name: 'web', containerPort: 80 }], readinessProbe: { ...action, ...quick } };
    await createPod(it, 'steady', { container, behaviour: { 'ready-delay-ms': 500 } });
    await createPod(it, 'pod', { container, behaviour: { 'unready-after-ms': 500 } });
    await it.expect('Pod', 'steady', ready);
    await it.expect('Pod', 'pod', main({ started: true, ready: false }));
  },
  'a pod with a readiness gate is Ready only with that condition': async (it) => {
    const allow = it.forbid('Pod', 'pod', ready);
    await run(it, { pod: { readinessGates: [{ conditionType: 'open' }] } }, condition('ContainersReady', 'True'));
    allow();
    await it.patch('Pod', 'pod', condition('open', 'True'), 'status');
    await it.expect('Pod', 'pod', ready);
  },
  'a failed postStart hook ends the container, and a failed preStop hook delays nothing': async (it) => {
    await createPod(it, 'other', {
      container: { lifecycle: { postStart: { httpGet: { port: 80 } }, preStop: fails } },
    });
    await run(it, { container: { lifecycle: { postStart: fails } } }, restarted);
    await remove(it, 'pod');
    await it.expect('Pod', 'other', ready);
    await remove(it, 'other');
  },
  'a container waits for an image that it cannot get': async (it) => {
    const image = `${it.namespace}:1`;
    await createPod(it, 'absent', { container: { image, imagePullPolicy: 'Never' } });
    await createPod(it, 'invalid', { container: { image: 'WEB' } });
    const pod = { imagePullSecrets: [{ name: 'absent' }] };
    await run(it, { container: { image }, pod, behaviour: { 'pull-error': 'no' } }, main(waits('ImagePullBackOff')));
    await it.expect('Pod', 'absent', main(waits('ErrImageNeverPull')));
    await it.expect('Pod', 'invalid', main(waits('InvalidImageName')));
    await it.patch('Pod', 'invalid', { spec: { containers: [{ name: 'main', image: 'web:0' }] } });
    await it.expect('Pod', 'invalid', ready);
    await remove(it, 'pod');
  },
  'a new image replaces the container': async (it) => {
    await run(it, {}, ready);
    await it.patch('Pod', 'pod', { spec: { containers: [{ name: 'main', image: 'web:1' }] } });
    await it.expect('Pod', 'pod', main({ image: /web:1$/, ready: true, restartCount: 1 }));
  },
  'a container waits for the sources of its variables, and gets their values': async (it) => {
    const variables = {
      KEY: { valueFrom: { secretKeyRef: { name: 'late', key: 'key' } } },
      NONE: { valueFrom: { configMapKeyRef: { name: 'absent', key: 'key', optional: true } } },
      NAME: { valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      APP: { valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } },
      CPU: { valueFrom: { resourceFieldRef: { resource: 'requests.cpu', divisor: '1m' } } },
      BOTH: { value: '$(NAME)+$(X_a)+$(UNKNOWN)' },
    };
    const container = {
      ...requests({ cpu: '7m' }),
      env: Object.entries(variables).map(([name, source]) => ({ name, ...source })),
      envFrom: [{ prefix: 'X_', configMapRef: { name: 'all' } }],
      command: ['sh', '-c', 'echo "$KEY,$NONE,$APP,$CPU,$BOTH"; exit 1'],
      terminationMessagePolicy: 'FallbackToLogsOnError',
    };
    await it.create('ConfigMap', 'all', { data: { a: '1' } });
    await run(it, { container, pod: once }, main(waits('CreateContainerConfigError')));
    await it.create('Secret', 'late', { stringData: { key: 'secret' } });
    await it.expect('Pod', 'pod', main({ state: { terminated: { message: 'secret,,web,7,pod+1+$(UNKNOWN)\n' } } }));
  },
  'a pod waits for the keys of its volumes, unless they are optional': async (it) => {
    const items = [{ key: 'key', path: 'file' }];
    const volumes = [
      { name: 'needed', secret: { secretName: 'late', items } },
      { name: 'optional', projected: { sources: [{ configMap: { name: 'absent', optional: true, items } }] } },
      { name: 'own', downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
      { name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
    ];
    const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
    const allow = it.forbid('Pod', 'pod', ready);
    await it.create('Secret', 'late');
    await run(it, { container: { volumeMounts }, pod: { volumes } }, main(waits('ContainerCreating')));
    allow();
    await it.patch('Secret', 'late', { stringData: { key: 'secret' } });
    await it.expect('Pod', 'pod', ready);
  },
  'a container that cannot start, or exceeds its memory, says why it has ended': async (it) => {
    const container = { resources: { limits: { memory: '10Mi' } } };
    await createPod(it, 'other', { container, pod: once, behaviour: { 'memory-bytes': 20e6 } });
    await run(it, { pod: once, behaviour: { 'start-error': 'no' } }, ended(128, 'StartError'));
    await it.expect('Pod', 'other', ended(137, 'OOMKilled'));
  },
  'a pod fails at its deadline': async (it) => {
    await run(it, { pod: { activeDeadlineSeconds: 1 } }, phase('Failed', 'DeadlineExceeded'));
  },
  'a container that ignores its stop is killed after the grace period': async (it) => {
    await run(it, { behaviour: { 'ignore-stop': 'true' }, metadata: kept }, ready);
    await it.delete('Pod', 'pod');
    await it.expect('Pod', 'pod', ended(137, 'Error'));
    await it.patch('Pod', 'pod', { metadata: { finalizers: null } });
    await it.expect('Pod', 'pod');
  },
  'an ephemeral container runs once': async (it) => {
    await run(it, {}, ready);
    const ephemeralContainers = [{ name: 'debug', image: 'web', command: ['false'] }];
    await it.patch('Pod', 'pod', { spec: { ephemeralContainers } }, 'ephemeralcontainers');
    const ephemeralContainerStatuses = [{ restartCount: 0, state: { terminated: { exitCode: 1 } } }];
    await it.expect('Pod', 'pod', { status: { phase: 'Running', ephemeralContainerStatuses } });
  },
  'a kubelet refuses a pod that its node cannot run': async (it) => {
    const refusals: Readonly<Record<string, PodParts>> = {
      OutOfcpu: { container: requests({ cpu: '100000' }) },
      NodeAffinity: { pod: { nodeSelector: { absent: 'label' } } },
      SysctlForbidden: { pod: { securityContext: { sysctls: [{ name: 'kernel.msgmax', value: '1' }] } } },
    };
    for (const [reason, parts] of Object.entries(refusals)) {
      await createPod(it, reason.toLowerCase(), { ...parts, pod: { ...parts.pod, nodeName: it.node() } });
      await it.expect('Pod', reason.toLowerCase(), phase('Failed', reason));
    }
    const securityContext = { runAsNonRoot: true, runAsUser: 0 };
    await run(it, { container: { securityContext } }, main(waits('CreateContainerConfigError')));
  },
  'a resize restarts a container only if its policy says so': async (it) => {
    const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
    await run(it, { container: { resizePolicy, ...requests({ cpu: '10m', memory: '10Mi' }) } }, ready);
    for (const [restartCount, amounts] of [{ cpu: '20m' }, { memory: '20Mi' }].entries()) {
      await resize(it, amounts);
      await it.expect('Pod', 'pod', main({ restartCount, allocatedResources: amounts, ...requests(amounts) }));
    }
  },
  'a resize waits until its node has room': async (it) => {
    const [node, half] = await spareShare(it, 0.55);
    await createPod(it, 'other', { container: requests(half) }, node);
    await createPod(it, 'pod', { container: requests({ cpu: '10m' }) }, node);
    for (const name of ['other', 'pod']) await it.expect('Pod', name, ready);
    await resize(it, half);
    await it.expect('Pod', 'pod', condition('PodResizePending', 'True', 'Deferred'));
    await it.delete('Pod', 'other');
    await it.expect('Pod', 'pod', main({ resources: { requests: { cpu: (cpu: string) => cpu !== '10m' } } }));
  },
  'a critical pod takes the room of the fewest other pods': async (it) => {
    const [nodeName, half] = await spareShare(it, 0.55);
    it.forbid('Pod', 'small', phase('Failed'));
    await createPod(it, 'small', { container: requests({ cpu: '10m' }) }, nodeName);
    await createPod(it, 'large', { container: requests(half) }, nodeName);
    for (const name of ['small', 'large']) await it.expect('Pod', name, ready);
    const pod = { nodeName, priorityClassName: 'system-node-critical' };
    await createPod(it, 'critical', { container: requests(half), pod }, nodeName);
    await it.expect('Pod', 'large', phase('Failed', 'Preempting'));
    await it.expect('Pod', 'critical', ready);
  },
  'a node without free memory evicts the pod that uses most beyond its request': async (it) => {
    const [node, { memory = '' }] = await spareShare(it, 1.5, 'memory');
    await createPod(it, 'modest', { container: requests({ memory: '10Mi' }) }, node);
    await it.expect('Pod', 'modest', ready);
    const allow = it.forbid('Pod', 'modest', phase('Failed'));
    await createPod(it, 'greedy', { behaviour: { 'memory-bytes': memory } }, node);
    await it.expect('Pod', 'greedy', phase('Failed', 'Evicted'));
    allow();
  },
};

function main(status: object): Pattern {
  return { status: { containerStatuses: [status] } };
}

function waits(reason: string): object {
  return { state: { waiting: { reason } } };
}

function ended(exitCode: number, reason: string): Pattern {
  return { status: { phase: 'Failed', containerStatuses: [{ state: { terminated: { exitCode, reason } } }] } };
}

async function run(it: SpecContext, parts: PodParts, pattern: Pattern): Promise<void> {
  await createPod(it, 'pod', parts);
  await it.expect('Pod', 'pod', pattern);
}

async function remove(it: SpecContext, name: string): Promise<void> {
  await it.delete('Pod', name);
  await it.expect('Pod', name);
}

function resize(it: SpecContext, amounts: object): Promise<void> {
  const containers = [{ name: 'main', resources: { requests: amounts } }];
  return it.patch('Pod', 'pod', { spec: { containers } }, 'resize');
}

/** Returns the spare node, and a share of its CPUs or of its memory. */
async function spareShare(it: SpecContext, share: number, resource: 'cpu' | 'memory' = 'cpu') {
  const name = it.spareNode();
  const [node] = await it.expect<Node>('Node', name, { status: { allocatable: present } });
  return [name, shareOf(node, resource, share) as Readonly<Record<string, string>>] as const;
}
