/** The command line: its parsing and the resulting commands. */

import { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { addCommands, parseCommandLine } from '../../src/cli/core/command-line.ts';
import { startFlagGroups } from '../../src/cli/core/help-groups.ts';
import type { Invocation } from '../../src/cli/core/invocation.ts';
import { type OperatorRequest, repeatingWords } from '../../src/cli/core/lab-operator.ts';

const parse = (line: string): Invocation => parseCommandLine(line === '' ? [] : line.split(' '), '1.2.3');
const inText = { name: 'default', output: 'text' } as const;
const usual = { runtime: 'worker', registryMirrors: {}, etcd: null } as const;

describe('valid arguments', () => {
  const cases: readonly (readonly [line: string, want: Invocation])[] = [
    ['demo', { type: 'demo', once: false, masters: 3, nodes: 3, ...usual }],
    ['--once --masters 1', { type: 'demo', once: true, masters: 1, nodes: 3, ...usual }],
    ['demo --nodes 0', { type: 'demo', once: false, masters: 3, nodes: 0, ...usual }],
    [
      'demo --runtime containers --registry-mirror docker.io=127.0.0.1:5000',
      {
        type: 'demo',
        once: false,
        masters: 3,
        nodes: 3,
        etcd: null,
        runtime: 'containers',
        registryMirrors: { 'docker.io': '127.0.0.1:5000' },
      },
    ],
    [
      'image build ./shop --tag shop/web:v1 --build-arg A=1 --build-arg B=x=y',
      {
        type: 'image',
        ...inText,
        request: {
          type: 'build',
          image: 'shop/web:v1',
          directory: './shop',
          dockerfile: null,
          arguments: { A: '1', B: 'x=y' },
          target: null,
          network: 'host',
          usesCache: true,
        },
      },
    ],
    ['start', { type: 'start', ...inText, isDetached: false, request: {} }],
    [
      'start --name lab --masters 5 --nodes 100 --data-dir d --kubeconfig k --port 6443 --token 12345678 --profile kubernetes --runtime worker --stages s.yaml --detach -o json',
      {
        type: 'start',
        name: 'lab',
        output: 'json',
        isDetached: true,
        request: {
          masters: 5,
          nodes: 100,
          dataDirectory: 'd',
          kubeconfigFile: 'k',
          port: 6443,
          adminToken: '12345678',
          profile: 'kubernetes',
          runtime: 'worker',
          stagesFile: 's.yaml',
        },
      },
    ],
    [
      'start --controllers *,-job-controller',
      { type: 'start', ...inText, isDetached: false, request: { controllers: ['*', '-job-controller'] } },
    ],
    ['start --registry', { type: 'start', ...inText, isDetached: false, request: { registry: true } }],
    ['start --no-registry', { type: 'start', ...inText, isDetached: false, request: { registry: false } }],
    [
      'start --publish 8080:web:80 --publish 127.0.0.2:81:shop/db',
      {
        type: 'start',
        ...inText,
        isDetached: false,
        request: {
          publish: [
            { port: 8080, service: 'web', servicePort: '80' },
            { address: '127.0.0.2', port: 81, namespace: 'shop', service: 'db' },
          ],
        },
      },
    ],
    [
      'start --registry-mirror docker.io=127.0.0.1:5000 --registry-mirror ghcr.io=a.b/c',
      {
        type: 'start',
        ...inText,
        isDetached: false,
        request: { registryMirrors: { 'docker.io': '127.0.0.1:5000', 'ghcr.io': 'a.b/c' } },
      },
    ],
    [
      'start --share-with-pods ./data:/data --share-with-pods 5432',
      { type: 'start', ...inText, isDetached: false, request: { shareWithPods: ['./data:/data', 5432] } },
    ],
    ['start --no-registry-mirror', { type: 'start', ...inText, isDetached: false, request: { registryMirrors: {} } }],
    ['start --registry 5000', { type: 'start', ...inText, isDetached: false, request: { registry: 5000 } }],
    [
      'push shop/web:v1 ./shop --env A=b=c --env D= --workdir /app --cmd x',
      {
        type: 'push',
        ...inText,
        request: {
          image: 'shop/web:v1',
          directory: './shop',
          entrypoint: [],
          command: ['x'],
          env: { A: 'b=c', D: '' },
          workingDirectory: '/app',
        },
      },
    ],
    [
      'start --no-serve-fault-plans',
      { type: 'start', ...inText, isDetached: false, request: { serveFaultPlans: false } },
    ],
    [
      'lab score --bugs stale-api,no-fence --seeds 3',
      { type: 'lab', request: { type: 'score', bugs: ['stale-api', 'no-fence'], seeds: 3, control: 20 } },
    ],
    ['start --serve-etcd', { type: 'start', ...inText, isDetached: false, request: { serveEtcd: true } }],
    ['start --bug no-fence', { type: 'start', ...inText, isDetached: false, request: { bugs: ['no-fence'] } }],
    [
      'start --etcd-servers https://a:1,https://b:2 --etcd-cafile ca.crt --etcd-prefix /k8s',
      {
        type: 'start',
        ...inText,
        isDetached: false,
        request: { etcd: { servers: ['https://a:1', 'https://b:2'], caFile: 'ca.crt', prefix: '/k8s' } },
      },
    ],
    [
      'start --node-group spot:0:5 --node-group base:2:2',
      {
        type: 'start',
        ...inText,
        isDetached: false,
        request: {
          nodeGroups: [
            { name: 'spot', min: 0, max: 5 },
            { name: 'base', min: 2, max: 2 },
          ],
        },
      },
    ],
    ['serve', { type: 'serve' }],
    ['status', { type: 'control', ...inText, command: { type: 'status' } }],
    ['dashboard', { type: 'control', ...inText, command: { type: 'dashboard', port: null } }],
    ['dashboard --port 8443', { type: 'control', ...inText, command: { type: 'dashboard', port: 8443 } }],
    [
      'why pod/web',
      {
        type: 'control',
        ...inText,
        command: { type: 'why', object: 'pod/web', namespace: null, sinceMs: null },
      },
    ],
    [
      'why pod/web -n shop --since 10s -o json',
      {
        type: 'control',
        name: 'default',
        output: 'json',
        command: { type: 'why', object: 'pod/web', namespace: 'shop', sinceMs: 10_000 },
      },
    ],
    ['logs', { type: 'logs', ...inText, request: { member: null, follow: false, tail: null } }],
    [
      'logs master-0/store -f --tail 10',
      { type: 'logs', ...inText, request: { member: 'master-0/store', follow: true, tail: 10 } },
    ],
    ['completion bash', { type: 'completion', shell: 'bash' }],
    ['complete -- start --run', { type: 'complete', words: ['start', '--run'] }],
    ['status --watch', { type: 'watchStatus', ...inText }],
    ['status --name a --output json', { type: 'control', name: 'a', output: 'json', command: { type: 'status' } }],
    [
      'kill master-0/apiserver',
      { type: 'control', ...inText, command: { type: 'kill', member: 'master-0/apiserver' } },
    ],
    ['pause node-2', { type: 'control', ...inText, command: { type: 'pause', member: 'node-2', forMs: null } }],
    [
      'pause node-2 --for 1.5s',
      { type: 'control', ...inText, command: { type: 'pause', member: 'node-2', forMs: 1_500 } },
    ],
    ['resume node-2', { type: 'control', ...inText, command: { type: 'resume', member: 'node-2' } }],
    ['restart master-1', { type: 'control', ...inText, command: { type: 'restart', member: 'master-1' } }],
    [
      'partition master-0,node-0 master-1',
      { type: 'control', ...inText, command: { type: 'partition', groups: [['master-0', 'node-0'], ['master-1']] } },
    ],
    [
      'disturb master-0 master-1 --delay 5ms --drop 20% --one-way',
      {
        type: 'control',
        ...inText,
        command: {
          type: 'disturb',
          rules: [{ from: 'master-0', to: 'master-1', delayMinMs: 5, delayMaxMs: 5, drop: 0.2 }],
        },
      },
    ],
    [
      'disturb master-0 --reorder 0.5',
      {
        type: 'control',
        ...inText,
        command: {
          type: 'disturb',
          rules: [
            { from: 'master-0', to: '*', reorder: 0.5 },
            { from: '*', to: 'master-0', reorder: 0.5 },
          ],
        },
      },
    ],
    [
      'faults run slow-disk --seed 5 --name a',
      { type: 'runFaults', name: 'a', output: 'text', request: { plan: 'slow-disk', seed: 5 } },
    ],
    ['faults run plan.yaml', { type: 'runFaults', ...inText, request: { plan: 'plan.yaml', seed: null } }],
    ['faults list', { type: 'listFaults', output: 'text' }],
    ['faults kinds', { type: 'listFaultKinds', output: 'text' }],
    [
      'faults inject kill leader for=1s',
      {
        type: 'injectFault',
        ...inText,
        command: { type: 'injectFault', kind: 'kill', target: 'leader', fields: ['for=1s'] },
      },
    ],
    [
      'lock build --try -- make -j2 --name x',
      {
        type: 'lock',
        name: 'default',
        request: { lock: 'build', command: ['make', '-j2', '--name', 'x'], ttlSeconds: 10, waits: false },
      },
    ],
    ['add-node', { type: 'control', ...inText, command: { type: 'addNode', group: null } }],
    ['add-node --group spot', { type: 'control', ...inText, command: { type: 'addNode', group: 'spot' } }],
    ['remove-node node-1', { type: 'control', ...inText, command: { type: 'removeNode', member: 'node-1' } }],
    ['heal', { type: 'control', ...inText, command: { type: 'heal' } }],
    ['add-master', { type: 'control', ...inText, command: { type: 'addMaster' } }],
    ['remove-master master-1', { type: 'control', ...inText, command: { type: 'removeMaster', member: 'master-1' } }],
    ['stop --name a', { type: 'control', name: 'a', output: 'text', command: { type: 'stop' } }],
    ['delete', { type: 'delete', ...inText }],
    ['list -o json', { type: 'list', output: 'json' }],
    ['version', { type: 'print', text: '1.2.3\n', exitCode: 0 }],
    ['--version', { type: 'print', text: '1.2.3\n', exitCode: 0 }],
    ['-v', { type: 'print', text: '1.2.3\n', exitCode: 0 }],
    ['version -o json', { type: 'print', text: '{"version":"1.2.3"}\n', exitCode: 0 }],
  ];
  test.each(cases)('%s', (line, want) => {
    expect(parse(line)).toEqual(want);
  });
});

describe('invalid arguments give a one-line error with the allowed values', () => {
  const cases: readonly (readonly [line: string, text: string])[] = [
    ['demo --masters 8', 'Must be an integer from 1 to 7.'],
    ['demo --nodes many', 'Must be an integer from 0 to 1000.'],
    ['demo --mastres 3', "unknown option '--mastres'"],
    ['demo now', 'too many arguments'],
    ['frobnicate', "unknown command 'frobnicate'"],
    ['start --masters 8', 'Must be an integer from 1 to 7.'],
    ['start --name Big', 'Must be 1 to 40 lower-case letters, digits or dashes.'],
    ['start --port 0', 'Must be an integer from 1 to 65535.'],
    ['start --profile slow', 'Allowed choices are fast, kubernetes.'],
    ['start --publish web', 'Must be PORT:SERVICE or PORT:SERVICE:PORT, such as 8080:web:80.'],
    ['start --registry-mirror docker.io', 'Must be FROM=TO, such as docker.io=127.0.0.1:5000.'],
    ['start --registry x', 'Must be an integer from 1 to 65535.'],
    ['push shop:v1 . --env A', 'Must be NAME=VALUE.'],
    ['start --runtime docker', 'Allowed choices are simulated, worker, process, containers.'],
    ['start extra', 'too many arguments'],
    ['kill', "missing required argument 'member'"],
    ['pause node-1 --for soon', 'Must be a duration such as 500ms, 5s or 1m.'],
    ['disturb master-0', 'use at least one of --delay, --jitter, --drop, --duplicate and --reorder'],
    ['disturb master-0 --drop 2', 'Must be a probability such as 0.2 or 20%.'],
    ['status -o yaml', 'Allowed choices are text, json.'],
    ['statsu', 'Did you mean status?'],
  ];
  test.each(cases)('%s', (line, text) => {
    const found = parse(line);
    expect(found).toMatchObject({ type: 'print', exitCode: 2 });
    expect((found as { text: string }).text).toContain(text);
  });
});

test('an entry point is split into words', () => {
  const invocation = parseCommandLine(['push', 'a', '.', '--entrypoint', 'node  /main.mjs'], '1.2.3');
  expect(invocation).toMatchObject({ type: 'push', request: { entrypoint: ['node', '/main.mjs'] } });
});

test('help lists every command except the one for detached processes, exits with 0, and is the default', () => {
  const found = parse('--help') as Extract<Invocation, { type: 'print' }>;
  expect(found.exitCode).toBe(0);
  expect(parseCommandLine([], '1')).toEqual(found);
  const root = new Command();
  addCommands(root, '1', () => {});
  const commands = root.commands
    .flatMap((command) =>
      command.name() === 'lab'
        ? command.commands.map((each) => `lab ${each.name()}`)
        : [command.alias() ?? command.name()],
    )
    .filter((name) => name !== 'serve');
  const [main, more] = found.text.split(/^(?:More commands|Options):$/m).map(helpRows);
  const listed = [...main.map(([name]) => name), ...more.flatMap(([, names]) => names.split(', '))];
  expect(listed.toSorted()).toEqual([...commands, 'completion', 'help'].toSorted());
});

function helpRows(text: string): string[][] {
  return (text.match(/^ {2}.+/gm) ?? []).map((line) => line.trim().split(/ {2,}/));
}

test('the first screen of the help has the commands of the three uses, and each has a help of its own', () => {
  const lines = parse('--help').text.split('\n');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  const uses = lines
    .slice(0, 24)
    .join('\n')
    .match(/^.+:(\n {2}.+)+/gm)
    .map((use) => [use.split(':')[0], helpRows(use).map(([name]) => name)]);
  expect(uses).toEqual([
    ['Start a cluster', ['demo', 'start', 'status', 'delete']],
    ['Stress concurrency and failover', ['lab fuzz', 'lab replay', 'lab stress', 'kill']],
    ['Experiment with several masters', ['lab compare', 'lab failover', 'playground']],
  ]);
  for (const name of uses.flatMap(([, names]) => names)) {
    expect(parse(`${name} --help`).text).toContain(`Usage: threemaster ${name}`);
  }
});

test('experiments are selected by master counts, set-ups or workloads', () => {
  const labOf = (text: string): unknown => {
    const invocation = parseCommandLine(['lab', ...text.split(' ')], '1.0.0');
    return invocation.type === 'lab' ? invocation.request : invocation;
  };
  const given = { faults: ['kill'], rounds: 3, seed: 1, reports: ['a.html'] };
  const plainSetup = { learners: 0, profile: 'fast', timing: {}, delayMs: 0, regions: [], roundTripMs: {} };
  expect(labOf('failover --masters 1,7 --faults kill --rounds 3 --simulated --report a.html')).toEqual({
    type: 'failover',
    masters: [1, 7],
    ...given,
  });
  expect(labOf('compare masters=3 masters=5,delay=40 --faults kill --rounds 3 --simulated 1 --report a.html')).toEqual({
    type: 'compare',
    setups: [
      { name: 'masters=3', masters: 3, ...plainSetup },
      { name: 'masters=5,delay=40', masters: 5, ...plainSetup, delayMs: 40 },
    ],
    ...given,
  });
  const designs = { seeds: 10, firstSeed: 1, seconds: null, clients: null, regions: null, faults: null, reports: [] };
  for (const faults of ['each-failure', 'plan.yaml'])
    expect(labOf(`compare masters=3 masters=5 --faults ${faults}`)).toMatchObject({ type: 'designs', faults });
  expect(labOf('compare masters=1 masters=3 masters=5')).toMatchObject({ type: 'designs', ...designs });
  const asked =
    'compare masters=3 masters=4,learners=1 --regions r.yaml --clients eu:10,asia:5 --seeds 20 --faults a.yaml';
  expect(labOf(asked)).toMatchObject({
    type: 'designs',
    setups: [{ masters: 3 }, { masters: 4, learners: 1 }],
    ...designs,
    regions: 'r.yaml',
    clients: { eu: 10, asia: 5 },
    seeds: 20,
    faults: 'a.yaml',
  });
  for (const wrong of ['masters=3 masters=5 --faults fire', 'masters=3 --rounds 3', 'masters=3 --clients eu', '']) {
    expect(labOf(`compare ${wrong}`.trim())).toMatchObject({ type: 'print', exitCode: 2 });
  }
  expect(labOf('stress --seconds 5 --workloads locks --faults slow-disk')).toMatchObject({
    type: 'stress',
    seconds: 5,
    workloads: ['locks'],
    faults: 'slow-disk',
    seed: null,
  });
  // The options of a module count, except for those that are given.
  expect(labOf('stress seats.mjs --nodes 1 --simulated 7 --save f.json')).toEqual({
    type: 'stress',
    module: 'seats.mjs',
    nodes: 1,
    faults: null,
    seed: 7,
    save: 'f.json',
  });
  expect(labOf('replay f.json --lose 3 --late 4:50 --kill master-0:5 --no-tries')).toMatchObject({
    changes: [{ lose: 3 }, { late: 4, byMs: 50 }, { kill: { member: 'master-0', at: 5 } }],
    tries: false,
  });
  expect(labOf('replay f.json --until 3.04s')).toMatchObject({ until: '3.04s', about: null });
  expect(labOf('fuzz --minutes 2 --bugs lost-event')).toMatchObject({ module: null, minutes: 2, bugs: ['lost-event'] });
  expect(labOf('replay f.json --late 4')).toMatchObject({ type: 'print', exitCode: 2 });
  expect(labOf('failover --report a.pdf')).toMatchObject({ type: 'print', exitCode: 2 });
  expect(labOf('compare masters=3 region=eu')).toMatchObject({ type: 'print', exitCode: 2 });
});

test('an operator is tested with its own arguments, and with a file for each step', () => {
  const given =
    'lab operator --scenario a.yaml,b.yaml --exec make --until true --scenario c.yaml --runs 5 --quiet 2s --replicas 2 --controllers all,-job-controller --bug stale-api -- ./manager --metrics 0';
  expect(parseCommandLine(given.split(' '), '1.0.0')).toEqual({
    type: 'lab',
    request: {
      type: 'operator',
      program: ['./manager', '--metrics', '0'],
      scenario: ['a.yaml', 'b.yaml', { command: 'make' }, { until: 'true' }, 'c.yaml'],
      scheduler: true,
      prepare: [],
      only: null,
      faultsPerRun: 1,
      runsMax: 5,
      minutes: 60,
      quietMs: 2_000,
      settleMs: 10_000,
      replicas: 2,
      controllers: ['*', '-job-controller'],
      bugs: ['stale-api'],
    },
  });
  for (const wrong of [
    '-- ./manager',
    '--scenario a.yaml',
    '--scenario a.yaml, -- ./manager',
    '--scenario a --shard 3/2 b',
    '--scenario a --program b c',
  ])
    expect(parseCommandLine(['lab', 'operator', ...wrong.split(' ')], '1.0.0')).toMatchObject({ exitCode: 2 });
});

test('the arguments that reproduce a fault of an operator describe the same test', () => {
  const requestOf = (words: readonly string[]) =>
    (parseCommandLine(words, '1.0.0') as { request: OperatorRequest }).request;
  const flags =
    '--scenario a --exec b --manifests c --program d=e --no-isolate --jobs 1 --save f --nodes 0 --controllers= --only g';
  const request = requestOf(`lab operator ${flags} -- h --i`.split(' '));
  expect(requestOf(repeatingWords({ ...request, shard: '1/2' }, 'g') ?? [])).toEqual(request);
  expect(repeatingWords({ ...request, manifests: ['-'] }, 'g')).toBeNull();
});

test('images are loaded, saved and listed', () => {
  const requestOf = (...words: string[]): unknown => parseCommandLine(['image', ...words], '1.2.3');
  expect(requestOf('load', 'a.tar')).toEqual({
    type: 'image',
    name: 'default',
    output: 'text',
    request: { type: 'load', file: 'a.tar', as: null },
  });
  expect(requestOf('load', 'a.tar', '--as', 'b:1')).toMatchObject({ request: { as: 'b:1' } });
  expect(requestOf('save', 'b:1', 'a.tar')).toMatchObject({ request: { type: 'save', image: 'b:1', file: 'a.tar' } });
  expect(requestOf('list', '--name', 'x')).toMatchObject({ name: 'x', request: { type: 'list' } });
  expect(requestOf('load')).toMatchObject({ type: 'print', exitCode: 2 });
});

test('the help lists every flag of start under a heading of its use', () => {
  expect(parse('start --help').text.match(/^\S.*:$/gm)).toEqual(Object.keys(startFlagGroups));
});

test.each([
  ['start --bug stale-api', 'start --bugs stale-api'],
  ['lab fuzz --bug stale-api', 'lab fuzz --bugs stale-api'],
  ['lab score --bug stale-api', 'lab score --bugs stale-api'],
  ['lab operator --scenario a.yaml --bug stale-api x', 'lab operator --scenario a.yaml --bugs stale-api x'],
  ['lab replay a.json --html a.html', 'lab replay a.json --report a.html'],
  ['lab stress --html a.html', 'lab stress --report a.html'],
  ['lab failover --html a.html', 'lab failover --report a.html'],
])('%s has an alias', (one, other) => {
  expect(parse(one)).toEqual(parse(other));
  expect(JSON.stringify(parse(one))).toMatch(/stale-api|a\.html/);
});
