/** Validation errors of rarely used fields of pods, with the messages of Kubernetes. */
import { expect, test } from 'vitest';
import type { Json } from '../../../src/kubernetes/api/json/json.ts';
import { KindBench } from './validation-bench.ts';

const pods = new KindBench('', 'Pod');
const main = { name: 'a', image: 'x:1' };
const c0 = 'spec.containers[0]';

function spec(extra: object): Json {
  return { metadata: { name: 'x', namespace: 'default' }, spec: { containers: [main], ...extra } } as Json;
}

function container(extra: object, more: object = {}): Json {
  return spec({ containers: [{ ...main, ...extra }], ...more });
}

const claimed = (name: string, ephemeral: object) => spec({ volumes: [{ name, ephemeral }] });
const template = 'spec.volumes[0].ephemeral.volumeClaimTemplate';
const rule = { action: 'Restart', exitCodes: { operator: 'In', values: [42] } };
const hostProcess = (value: boolean) => ({ securityContext: { windowsOptions: { hostProcess: value } } });
const windowsUser = (runAsUserName: string) => spec({ securityContext: { windowsOptions: { runAsUserName } } });
const userPath = 'spec.securityContext.windowsOptions.runAsUserName';
const told = (resource: string, divisor: string) =>
  container({ env: [{ name: 'A', valueFrom: { resourceFieldRef: { resource, divisor } } }] });
const divisorPath = `${c0}.env[0].valueFrom.resourceFieldRef.divisor`;

test.each<[string, Json, readonly string[]]>([
  ['a rule beside a policy', container({ restartPolicy: 'Never', restartPolicyRules: [rule] }), []],
  [
    'a rule without a policy',
    container({ restartPolicyRules: [rule] }),
    [`${c0}.restartPolicy: Required value: must specify restartPolicy when restart rules are used`],
  ],
  [
    'incomplete restart rules',
    container({ restartPolicy: 'Never', restartPolicyRules: [{ action: 'Stop' }, { ...rule, exitCodes: {} }] }),
    [
      `${c0}.restartPolicyRules[0].action: Unsupported value: "Stop": supported values: "Restart", "RestartAllContainers"`,
      `${c0}.restartPolicyRules[0].exitCodes: Required value: must be specified`,
      `${c0}.restartPolicyRules[1].exitCodes.operator: Unsupported value: "": supported values: "In", "NotIn"`,
    ],
  ],
  [
    'too many rules',
    container({ restartPolicy: 'Never', restartPolicyRules: Array.from({ length: 21 }, () => rule) }),
    [`${c0}.restartPolicyRules: Too many: 21: must have at most 20 items`],
  ],
  [
    'users of its own on the network of the node',
    spec({ hostUsers: false, hostNetwork: true, hostIPC: true }),
    ['spec.hostNetwork: Forbidden: when `hostUsers` is false', 'spec.HostIPC: Forbidden: when `hostUsers` is false'],
  ],
  ['users of its own', spec({ hostUsers: false }), []],
  ['a resource in its units', told('limits.cpu', '1m'), []],
  ['a resource in units that have two names', told('limits.memory', '1000'), []],
  ['a resource in no units', told('limits.cpu', '0'), []],
  [
    'processors in millions',
    told('limits.cpu', '1M'),
    [`${divisorPath}: Invalid value: "limits.cpu": only divisor's values 1m and 1 are supported with the cpu resource`],
  ],
  [
    'huge pages in twos',
    told('requests.hugepages-2Mi', '2'),
    [
      `${divisorPath}: Invalid value: "requests.hugepages-2Mi": only divisor's values 1, 1k, 1M, 1G, 1T, 1P, 1E, 1Ki, 1Mi, 1Gi, 1Ti, 1Pi, 1Ei are supported with the hugepages resource`,
    ],
  ],
  [
    'no resource in some unit',
    told('constructor', '2'),
    [
      `${c0}.env[0].valueFrom.resourceFieldRef.resource: Unsupported value: "constructor": supported values: "limits.cpu", "limits.ephemeral-storage", "limits.memory", "requests.cpu", "requests.ephemeral-storage", "requests.memory"`,
    ],
  ],
  ['a user of Windows', windowsUser('NT AUTHORITY\\Local Service'), []],
  ['a user of a domain with dots', windowsUser('example.com\\admin'), []],
  ['no user', windowsUser(''), [`${userPath}: Invalid value: "": runAsUserName cannot be an empty string`]],
  [
    'an invalid Windows user',
    windowsUser('a:b\\x@y'),
    [
      `${userPath}: Invalid value: "a:b\\\\x@y": runAsUserName's Domain doesn't match the NetBios nor the DNS format`,
      `${userPath}: Invalid value: "a:b\\\\x@y": runAsUserName's User cannot contain the following characters: "/\\:;|=,+*?<>@[]`,
    ],
  ],
  [
    'a user in a domain in a domain',
    windowsUser('a\\b\\c'),
    [`${userPath}: Invalid value: "a\\\\b\\\\c": runAsUserName cannot contain more than one backslash`],
  ],
  [
    'processes of the node next to a container that is none',
    spec({
      containers: [
        { ...main, ...hostProcess(true) },
        { ...main, name: 'b' },
      ],
    }),
    [
      'spec: Invalid value: "": If pod contains any hostProcess containers then all containers must be HostProcess containers',
      'spec.hostNetwork: Invalid value: false: hostNetwork must be true if pod contains any hostProcess containers',
    ],
  ],
  ['processes of the node', spec({ ...hostProcess(true), hostNetwork: true }), []],
  [
    'a container that contradicts its pod',
    container(hostProcess(true), { ...hostProcess(false), hostNetwork: true }),
    [
      `${c0}.securityContext.windowsOptions.hostProcess: Invalid value: true: pod hostProcess value must be identical if both are specified, was false`,
    ],
  ],
  [
    'a pod that asks as a whole for less than its containers, and for what only they can have',
    spec({
      resources: { claims: [{ name: 'a' }], requests: { cpu: '1', 'example.com/gpu': '1' }, limits: { cpu: '2' } },
      containers: [{ ...main, resources: { requests: { cpu: '1500m' }, limits: { cpu: '3' } } }],
    }),
    [
      'spec.resources.claims[0]: Not found: "a": must be one of the names in pod.spec.resourceClaims which is empty',
      'spec.resources.claims: Forbidden: claims may not be set for Resources at pod-level',
      'spec.resources.requests[example.com/gpu]: Unsupported value: "example.com/gpu": supported values: "cpu", "hugepages-", "memory"',
      'spec.resources.limits: Required value: Limit must be set for non overcommitable resources',
      'spec.resources.requests[cpu]: Invalid value: "1": must be greater than or equal to aggregate container requests of 1500m',
      'spec.resources.containers[0][cpu].limits: Invalid value: "3": must be less than or equal to pod limits of 2',
    ],
  ],
  ['a volume for a pod without a claim', claimed('v', {}), [`${template}: Required value`]],
  [
    'a volume for a pod whose claim has a name and asks for nothing',
    claimed('v', { volumeClaimTemplate: { metadata: { name: 'x', labels: { a: 'b' } }, spec: {} } }),
    [
      `${template}.metadata.name: Forbidden: cannot be set`,
      `${template}.spec.accessModes: Required value: at least 1 access mode is required`,
      `${template}.spec.resources[storage]: Required value`,
    ],
  ],
])('%s', (_what, tree, want) => {
  expect(pods.problems(tree)).toEqual(want);
});
