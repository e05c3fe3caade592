/** A repository runs as its Dockerfile and its scripts say, and the lab lists what is in its way. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { fuzz, stress } from '../../../../src/lab.ts';
import { type Files, temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { checkRepositories } from '../../../support/cases/repository-cases.ts';
import { baseImages, imagesOf, outcomeInPod } from '../../../support/cases/signal-cases.ts';
import { deploy, server, service, whenListening, withImages } from './services.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } } as const;
const visit = { run: () => fetch('http://web', { signal: AbortSignal.timeout(500) }), rate: 5 };

function run(files: Files, setup: (cluster: Cluster) => Promise<unknown>, mapped = '') {
  const images = { web: join(temporaryProject({ 'package.json': '{}', 'server.js': server(), ...files }), mapped) };
  return stress({ ...options, images, seconds: 1, setup, workloads: [visit] });
}

test('repositories run', () => checkRepositories({ simulated: { seed: 1 } }));

test.each([
  ['dash', ['sh', '-c', 'node app.js'], 'killed'],
  ['busybox', ['sh', '-c', 'node step.js && node app.js'], 'handled'],
  ['dash', ['sh', 'forward.sh'], 'handled'],
  ['dash', ['npm', 'start'], 'ended'],
])('with %s, SIGTERM to %j has the outcome %s, and repeats', async (shell, command, outcome) => {
  const { files, imagesIn } = imagesOf(baseImages[shell], [{ command }]);
  const images = imagesIn(temporaryProject(files));
  const hashes = [];
  while (hashes.length < 2) {
    await using cluster = await Cluster.start({ ...options, images });
    expect(await outcomeInPod(cluster, 'case-0')).toBe(outcome);
    hashes.push(cluster.traceHash());
  }
  expect(hashes[0]).toBe(hashes[1]);
});

test('an init container waits for a Service, and an exec probe runs', async () => {
  const script = 'until nslookup db && nc -z -w 1 db 80; do sleep 1; done';
  const initContainers = [{ name: 'wait', image: 'busybox:1.36', command: ['sh', '-c', script] }];
  const readinessProbe = { exec: { command: ['sh', '-c', 'wget -qO- localhost || exit 1'] }, periodSeconds: 1 };
  await using cluster = await Cluster.start({ ...withImages({ web: server(), db: server() }), ...options });
  await cluster.apply(service('web', { readinessProbe }, { initContainers }));
  await cluster.sleep(10_000);
  expect((await cluster.api.get('pod/web')).status.initContainerStatuses[0].state).toHaveProperty('running');
  await deploy(cluster, 'db');
  await cluster.waitFor('pod/web', 'Ready');
});

test('a hook can signal the first process', async () => {
  const { files, imagesIn } = imagesOf(baseImages.dash, [{ command: ['node', 'app.js'] }]);
  await using cluster = await Cluster.start({ ...options, images: imagesIn(temporaryProject(files)) });
  const lifecycle = { preStop: { exec: { command: ['sh', '-c', 'kill -INT 1; sleep 2'] } } };
  expect(await outcomeInPod(cluster, 'case-0', { lifecycle })).toBe('interrupted');
});

test('the exception of a process below npm reaches the verdict', async () => {
  const { text } = await run({ 'server.js': server("throw new TypeError('planted')") }, (cluster) =>
    deploy(cluster, 'web'),
  );
  expect(text).toMatch(/VIOLATED.*TypeError: planted/s);
});

describe('an image that is mapped to a module', () => {
  const warningWith = async (lines: string, mapped = 'server.js') => {
    const files = { Dockerfile: `FROM node\nWORKDIR /app\nCOPY . .\n${lines}`, 'test/fake.js': server() };
    return (await run(files, (cluster) => deploy(cluster, 'web'), mapped)).warning;
  };

  test.each([
    ['CMD node server.js', /Dockerfile would start it differently \(its command.*map the image to/],
    ['ENV MODE=1\nSTOPSIGNAL SIGINT\nCMD ["node", "server.js"]', /\(ENV MODE; STOPSIGNAL SIGINT\)/],
  ])('gets a warning for %j', async (lines, warning) => expect(await warningWith(lines)).toMatch(warning));

  test('gets none if its Dockerfile agrees, or is about another program', async () => {
    expect(await warningWith('CMD ["node", "server.js"]')).toBeUndefined();
    expect(await warningWith('CMD npm start', 'test/fake.js')).toBeUndefined();
  });
});

describe('the list of obstacles', () => {
  const files = {
    'package.json': JSON.stringify({
      dependencies: { native: '1', absent: '1' },
      scripts: { start: 'psql -f x && nodemon && node dist/main.js' },
    }),
    'node_modules/native/binding.gyp': '',
    'node_modules/nodemon/package.json': '{ "name": "nodemon", "bin": "cli.js" }',
    'node_modules/nodemon/cli.js': '',
  };
  const container = {
    envFrom: [{ configMapRef: { name: 'settings' } }, { secretRef: { name: 'extra', optional: true } }],
    env: [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'keys', key: 'api' } } }],
    livenessProbe: { exec: { command: ['grpc_health_probe'] } },
  };
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'keys' }, stringData: { other: 'hunter2' } };
  const all = [
    'cannot use the image "mongo"',
    'not installed (absent)',
    'package native has a native add-on',
    '"psql" is no bin',
    'nodemon starts child processes',
    "cannot find module 'dist/main.js'",
    'in a probe or a hook, "grpc_health_probe"',
    'the ConfigMap "settings" does not exist',
    'the Secret "keys" lacks the key api',
  ];

  function expectAll(text: string): void {
    const [, list = ''] = text.split(`${all.length} obstacles are in the way`);
    for (const each of all) expect(list, text).toContain(each);
  }

  test('has those of the manifests that a failed setup has not reached', async () => {
    async function setup(cluster: Cluster): Promise<void> {
      await deploy(cluster, 'mongo');
      await cluster.apply([secret, ...service('web', container)]);
    }
    expectAll((await run(files, setup).catch((error) => error)).message);
  });

  test('comes in place of the load, and ends a search', async () => {
    let operations = 0;
    const setup = (cluster: Cluster) => cluster.apply([secret, ...service('mongo'), ...service('web', container)]);
    const given = {
      ...options,
      images: { web: temporaryProject(files) },
      setup,
      workloads: [{ run: () => void operations++ }],
    };
    const verdict = await stress(given);
    expectAll(verdict.text);
    expect([verdict.outcome, operations]).toEqual(['unknown', 0]);
    const manifests = JSON.stringify([secret, ...service('mongo'), ...service('web', container)]);
    const module = `export default { nodes: 1, runtime: 'worker', images: ${JSON.stringify(given.images)},
      setup: (cluster) => cluster.apply(${manifests}), workloads: [{ run() {} }] };`;
    const folder = temporaryProject({ 'test.mjs': module });
    const report = await fuzz(join(folder, 'test.mjs'), { runs: 50, threads: 1, folder });
    expectAll(report.text);
    expect(report.runs).toBeLessThan(5);
  });

  test('reads the script of a ConfigMap', async () => {
    const script = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'init' }, data: { 'run.sh': 'mongosh' } };
    const volumeMounts = [{ name: 'init', mountPath: '/init' }];
    const initContainers = [{ name: 'init', image: 'alpine', command: ['sh', '/init/run.sh'], volumeMounts }];
    async function setup(cluster: Cluster): Promise<void> {
      await cluster.apply(script);
      await deploy(
        cluster,
        'web',
        { volumeMounts },
        { initContainers, volumes: [{ name: 'init', configMap: { name: 'init' } }] },
      );
    }
    await expect(run({}, setup)).rejects.toThrow(
      /1\. pod\/web, container init\n +\/init\/run.sh, line 1: "mongosh" is no tool/,
    );
  });

  test('a Compose file is refused with the name of its converter', async () => {
    const file = join(temporaryProject({ 'compose.yaml': 'services:\n  db: { image: postgres }\n' }), 'compose.yaml');
    await expect(run({}, (cluster) => cluster.apply(file))).rejects.toThrow(/Compose file.*kompose/);
    await expect(stress({ module: file })).rejects.toThrow(/Compose file.*kompose/);
  });
});

test('a name outside of the cluster is reported once, and its remedy works', async () => {
  const files = {
    'server.js': server(
      "return void fetch('https://api.example.com').then(() => response.end(), () => response.end())",
    ),
  };
  const { text } = await run(files, (cluster) => deploy(cluster, 'web'));
  expect(text.match(/looks up api\.example\.com.*hostAliases/g)).toHaveLength(1);
  const standIn = "require('node:http').createServer((_, response) => response.end()).listen(443);";
  const caller = server("return void fetch('https://api.example.com').then(() => response.end())");
  async function setup(cluster: Cluster): Promise<void> {
    const [own, pod] = service('api');
    await cluster.apply([{ ...own, spec: { ...own.spec, clusterIP: '10.96.0.100', ports: [{ port: 443 }] } }, pod]);
    await deploy(cluster, 'web', {}, { hostAliases: [{ ip: '10.96.0.100', hostnames: ['api.example.com'] }] });
  }
  const images = {
    web: temporaryProject({ 'package.json': '{}', 'server.js': caller }),
    api: join(temporaryProject({ 'api.cjs': standIn }), 'api.cjs'),
  };
  const verdict = await stress({ ...options, images, seconds: 1, setup, workloads: [visit] });
  expect([verdict.outcome, verdict.warning], verdict.text).toEqual(['ok', undefined]);
});

test.each(['10.96.0.100', 'None'])(
  'setup can call a Service with the clusterIP %s once its pod is Ready',
  async (clusterIP) => {
    const [own, pod] = service('web', whenListening);
    async function setup(cluster: Cluster): Promise<void> {
      await cluster.apply([{ ...own, spec: { ...own.spec, clusterIP } }, pod]);
      await cluster.waitFor('pod/web', 'Ready');
      await fetch('http://web');
    }
    const given = { ...withImages({ web: server() }), nodes: 2, seconds: 0.3, setup, workloads: [visit] };
    for (let seed = 1; seed <= 8; seed += 1) await stress({ ...given, simulated: { seed } });
  },
);
