/** Tests of a service that pass, and ways to sabotage them. No sabotaged test may end in `OK`. */
import { join } from 'node:path';
import { expect } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';

const protocols = ['fetch', 'http', 'http2', 'grpc', 'tcp'] as const;
type Protocol = (typeof protocols)[number];

export interface Blueprint {
  readonly protocol: Protocol;
  /** The workload catches its errors, and looks at no status. */
  readonly isCareless: boolean;
  readonly isOnThreads?: boolean;
  /** Code of the shop for each request. It has `path` and `wasPaused`, and can return a status, or null to hang. */
  readonly handler?: string;
  readonly prelude?: string;
  readonly workload?: string;
  /** Orders per second. Default: 4. */
  readonly rate?: number;
  /** Further options of the test, as code. */
  readonly code?: string;
  readonly mailerCode?: string;
  readonly steps?: readonly object[];
  readonly options?: object;
  readonly mailer?: object;
  readonly mailerSpec?: object;
  readonly manifests?: readonly object[];
}

export interface Sabotage {
  readonly change: Partial<Blueprint>;
  /** What the verdict must say, so that it does not fail for another reason. */
  readonly says: RegExp;
  readonly outcome?: 'violated' | 'unknown';
  /** It concerns a plan, which a search replaces. */
  readonly isOfPlan?: true;
  /** On threads, it is refused, takes a minute, is not noticed, or has no effect with the default profile. */
  readonly needsSimulation?: true;
  readonly needsStatus?: true;
  /** Implied by the outcome `violated`. */
  readonly needsFault?: true;
}

const pause = { at: '500ms', pause: 'every pod with app=shop', for: '900ms' };
const rollout = { steps: [{ at: '300ms', rollout: 'deployment/shop' }], options: { zeroDowntime: true } };
const secret = (value: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'shop' },
  stringData: { password: value },
});
const idle = (step: object, says: RegExp, more = {}): Sabotage => ({
  change: { steps: [pause, step] },
  says: new RegExp(`step 2 .*${says.source}`),
  outcome: 'unknown',
  isOfPlan: true,
  ...more,
});
const unknown = (change: Sabotage['change'], says: RegExp, more = {}): Sabotage => ({
  change,
  says,
  outcome: 'unknown',
  ...more,
});
const violated = (change: Sabotage['change'], says: RegExp, more = {}): Sabotage => ({
  change,
  says,
  outcome: 'violated',
  ...more,
});
const slow = { needsSimulation: true };
const ofStatus = { needsStatus: true };
const cronJob = {
  apiVersion: 'batch/v1',
  kind: 'CronJob',
  metadata: { name: 'yearly' },
  spec: {
    schedule: '0 0 29 2 *',
    jobTemplate: {
      spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'yearly', image: 'mailer' }] } } },
    },
  },
};

const lateJob = {
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'late' },
  spec: {
    activeDeadlineSeconds: 1,
    template: { spec: { ...cronJob.spec.jobTemplate.spec.template.spec, terminationGracePeriodSeconds: 0 } },
  },
};

/** These do not depend on how the workload talks to the shop. */
export const sabotagesOfTest: Readonly<Record<string, Sabotage>> = {
  'a misspelt label': idle({ ...pause, pause: 'every pod with app=shpo' }, /shpo/),
  'a misspelt pod': idle({ at: '1s', kill: 'pod/shpo' }, /shpo/),
  'a misspelt namespace': idle({ ...pause, pause: 'every pod in shpo' }, /shpo/),
  'a misspelt target in a list': idle({ ...pause, pause: ['every pod with app=mailer', 'pod/shpo'] }, /shpo/),
  'a misspelt side of a partition': idle({ partition: ['every pod with app=shop', 'pod/shpo'], for: '1s' }, /shpo/),
  'a misspelt peer': idle({ delay: 'every pod', to: 'pod/shpo', by: '9ms', for: '1s' }, /shpo/),
  'a misspelt rollout': idle({ rollout: 'deployment/shpo' }, /shpo/),
  'a misspelt deletion': idle({ deletePods: 'every pod with app=shpo' }, /shpo/),
  'a misspelt request': idle({ when: 'any client sends POST /odrers', drop: 'that request' }, /trigger/, slow),
  'a misspelt state': idle({ when: 'pod/shpo is Ready', kill: 'random pod' }, /trigger/),
  'a step after the end': idle({ ...pause, at: '10m' }, /Raise seconds/),
  'a misspelt image': unknown({ mailer: { image: 'mailr' } }, /deployment\/mailer[^]*image "mailr"/),
  'a missing Secret': unknown({ mailer: { envFrom: [{ secretRef: { name: 'none' } }] } }, /has not run.*none/),
  'a pod without a node': unknown({ mailerSpec: { nodeSelector: { gpu: 'yes' } } }, /has not run.*nodes are/, slow),
  'a pod that is not admitted': unknown({ mailerSpec: { serviceAccountName: 'none' } }, /has not run.*none/),
  'a CronJob that is never due': unknown({ manifests: [cronJob] }, /cronjob\/yearly has not run/),
  'an image that nobody uses': unknown({ options: { images: { postgress: 'shop.mjs' } } }, /image "postgress"/),
  'a misspelt exemption': unknown({ options: { notSimulated: { exec: ['shpo'] } } }, /name "shpo"/),
  'zeroDowntime without a rollout': unknown({ options: { zeroDowntime: true } }, /zeroDowntime: it has/, {
    isOfPlan: true,
  }),
  'a workload that only sleeps': unknown({ workload: 'cluster.sleep(10)' }, /talked to a pod/, slow),
  'a workload that gives up': unknown(
    {
      protocol: 'fetch',
      isCareless: false,
      handler: 'if (wasPaused) return null',
      workload: '(gaveUp ? null : order(host).catch(() => (gaveUp = true)))',
    },
    /stopped sending/,
    { ...slow, isOfPlan: true },
  ),
  'a programming error with the exit code 0': violated(
    {
      mailerCode: `setTimeout(() => { try { undefined.send(); } catch (error) { console.error(error); } }, 2500)`,
      steps: [{ ...pause, at: '2800ms', for: '100ms' }],
    },
    /exited with code 0: TypeError/,
    slow,
  ),
  'a Job that misses its deadline': unknown({ manifests: [lateJob] }, /job\/late has failed/),
  'a check that returns false': violated({ code: 'check: () => false, settleMs: 0' }, /returned false/),
  'an invariant of a misspelt prefix': unknown(
    { code: `invariants: (c) => ({ paid: always(keys$(c, 'odrers/'), () => false) })` },
    /paid.*\n?.*no item/,
  ),
  'an invariant that is async': violated(
    { code: `invariants: (c) => ({ paid: always(keys$(c, ''), async () => false) })` },
    /a promise/,
  ),
  'a history without reads': unknown(
    { workload: `record({ op: 'put', key: 'k', value: 'v' }, () => order(host))` },
    /both a write and a read/,
  ),
  'a worker that always ends at once': {
    change: { mailerCode: 'void 0' },
    says: /mailer has 0 of 1 pods ready.*code 0/,
    needsSimulation: true,
  },
  'a pod that stays unready': violated(
    {
      mailerCode: `import http from 'node:http';
        let [isSick, tickMs] = [false, performance.now()];
        setInterval(() => { isSick ||= performance.now() - tickMs > 700; tickMs = performance.now(); }, 100);
        http.createServer((_, response) => response.writeHead(isSick ? 500 : 200).end()).listen(80);`,
      mailer: { readinessProbe: { httpGet: { port: 80 }, periodSeconds: 1, failureThreshold: 1 } },
      steps: [{ ...pause, pause: 'every pod with app=mailer' }],
    },
    /mailer has 0 of 1 pods ready.*readiness probe/,
    slow,
  ),
  'an assertion that a handler swallows': violated(
    { prelude: `process.on('unhandledRejection', () => {})`, handler: `(async () => assert(!wasPaused, 'no lamp'))()` },
    /uncaught exception: AssertionError/,
  ),
  'a failed assertion': violated({ handler: `assert(!wasPaused, 'no lamp')` }, /AssertionError.*no lamp\n.*shop\.mjs/),
  'an unhandled rejection': violated({ handler: `if (wasPaused) Promise.reject('no lamp')` }, /no lamp/),
  'an error event without a listener': violated(
    { handler: `if (wasPaused) createServer().emit('error', Object.assign(new Error('gone'), { code: 'EPIPE' }))` },
    /Error: gone[^]*classifyCrash/,
  ),
  'an exception whose handler exits': violated(
    {
      prelude: `process.on('uncaughtException', () => setTimeout(() => process.exit(2), 50))`,
      handler: `if (wasPaused) setImmediate(() => undefined.total)`,
    },
    /code 2: TypeError/,
  ),
  ...Object.fromEntries(
    [0, -1].map((code) => [
      `an error event whose handler exits with ${code}`,
      violated(
        {
          prelude: `process.on('uncaughtException', () => process.exit(${code}))`,
          handler: `if (wasPaused) createServer().emit('error', new Error('gone'))`,
        },
        /exited with code \d+: Error: gone/,
      ),
    ]),
  ),
  'a Secret in the path of a request that fails': unknown(
    {
      protocol: 'fetch',
      manifests: [secret('zqWkPvTnRb')],
      handler: `if (path.includes('hook')) return 404`,
      workload: `order(host).then(() => call(host, '/hook/zqWkPvTnRb'))`,
    },
    /no POST \/hook\/<redacted> has succeeded/,
  ),
  'a Secret with the word of a trigger': violated(
    {
      protocol: 'fetch',
      manifests: [secret('orders')],
      steps: [{ when: 'any client sends POST /orders', skip: 2, pause: pause.pause, for: pause.for }],
      handler: `assert(!wasPaused, 'no lamp')`,
    },
    /no lamp/,
    { ...slow, isOfPlan: true },
  ),
};

export const sabotagesOfTraffic: Readonly<Record<string, Sabotage>> = {
  'a service that hangs': violated({ handler: 'if (wasPaused) return null' }, /makes progress/, slow),
  'a service that hangs for orders only': violated(
    { handler: `if (wasPaused && path === '/orders') return null` },
    /makes progress/,
    slow,
  ),
  'a service that fails for good': violated({ handler: 'if (wasPaused) return 503' }, /makes progress/, {
    ...slow,
    ...ofStatus,
  }),
  'a service that answers only 500': { change: { handler: 'return 500' }, says: /500/, needsStatus: true },
  'a route that answers only 500': {
    change: { handler: `if (path === '/orders') return 500` },
    says: /500/,
    ...slow,
    ...ofStatus,
  } as Sabotage,
  'a service without the routes': { change: { handler: 'return 404' }, says: /404/, needsStatus: true },
  'a misspelt route for orders': {
    change: { handler: `if (path === '/orders') return 404` },
    says: /404/,
    needsStatus: true,
  },
  'a service that turns all away for good': {
    change: { handler: 'if (wasPaused) return 401' },
    says: /401/,
    needsStatus: true,
    needsSimulation: true,
    needsFault: true,
  },
  'a wrong token': { change: { handler: 'return 401' }, says: /401/, needsStatus: true },
  'a misspelt host': {
    change: { workload: `order('shpo')` },
    says: /succeeded|talked to a pod/,
    needsSimulation: true,
  },
  // A stopping pod can leave its routes after 20 ms, and a request must come before that.
  'errors during a rollout': violated(
    { ...rollout, handler: 'if (isStopping) return 503', rate: 200 },
    /during a rollout/,
    { ...slow, ...ofStatus },
  ),
};

/** The lab cannot know what a careless client of its own protocol has made of the replies. */
export function applies({ needsStatus }: Sabotage, { protocol, isCareless }: Blueprint, name: string): boolean {
  return protocol !== 'tcp' || !(needsStatus || (isCareless && name.includes('hangs')));
}

export const withRollout: Partial<Blueprint> = rollout;

const servers: Readonly<Record<Protocol, string>> = {
  fetch: `http.createServer(({ url }, response) => serve(url, (status) => response.writeHead(status).end()))`,
  get http() {
    return this.fetch;
  },
  http2: `http2.createServer(({ url }, response) => serve(url, (status) => response.writeHead(status).end()))`,
  grpc: `http2.createServer(({ url }, response) => serve(url, (status) => {
    response.addTrailers({ 'grpc-status': { 200: 0, 401: 16, 404: 5, 500: 13, 503: 14 }[status] });
    response.writeHead(200, { 'content-type': 'application/grpc' }).end();
  }))`,
  tcp: `createServer((socket) =>
    socket.on('error', () => {}).on('data', ([byte]) => serve(byte ? '/orders' : '/stock', (status) => socket.end(Buffer.of(status / 100)))))`,
};

const overHttp2 = (headers: string, status: string): string => `{
  const session = http2.connect('http://' + host + ':' + port).on('error', () => {});
  const stream = session.request({ ':method': 'POST', ':path': path, ${headers} }).on('error', () => {}).end().resume();
  try { return await ${status}; } finally { session.destroy(); }
}`;

/** Each resolves with the status. */
const clients: Readonly<Record<Protocol, string>> = {
  fetch: `(await fetch('http://' + host + ':' + port + path, { method: 'POST', headers: { connection: 'close' }, signal })).status`,
  http: `(await once(http.request({ host, port, path, method: 'POST', agent: false, signal }).end(), 'response'))[0].resume().statusCode`,
  http2: overHttp2('', `once(stream, 'response', { signal }).then(([headers]) => headers[':status'])`),
  grpc: overHttp2(
    `'content-type': 'application/grpc'`,
    `once(stream, 'trailers', { signal }).then(([fields]) => ({ 0: 200, 16: 401, 5: 404, 13: 500, 14: 503 })[fields['grpc-status']])`,
  ),
  tcp: `{
    const socket = connect(port, host);
    socket.write(Buffer.of(path === '/orders'));
    try { return 100 * (await once(socket, 'data', { signal }))[0][0]; } finally { socket.destroy(); }
  }`,
};

const imports = `import assert from 'node:assert';
import { once } from 'node:events';
import http from 'node:http';
import http2 from 'node:http2';
import { connect, createServer } from 'node:net';`;

function shopOf({ protocol, handler = '', prelude = '' }: Blueprint): string {
  return `${imports}
${prelude};
let [wasPaused, isStopping, tickMs] = [false, false, performance.now()];
setInterval(() => { wasPaused ||= performance.now() - tickMs > 700; tickMs = performance.now(); }, 100);
process.on('SIGTERM', () => { isStopping = true; setTimeout(() => process.exit(), 3000); });
function serve(path, reply) {
  const status = (() => { ${handler}; return 200; })();
  if (status !== null) reply(status);
}
${servers[protocol]}.listen(80);`;
}

function deployment(name: string, container: object = {}, spec: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name, ...container }], ...spec } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

function testOf(blueprint: Blueprint): string {
  const { protocol, isCareless, workload = `order(host)`, rate = 4, steps = [pause], options = {} } = blueprint;
  const manifests = [
    ...(blueprint.manifests ?? []),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'shop' },
      spec: { selector: { app: 'shop' }, ports: [{ port: 80 }] },
    },
    deployment('mailer', blueprint.mailer, blueprint.mailerSpec),
    deployment('shop', { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 } }),
  ];
  return `${imports}
import { always, keys$ } from 'threemaster/lab';
const call = async (host, path, signal = AbortSignal.timeout(2000)) => ${clients[protocol]};
async function order(host) {
  for (const path of ['/stock', '/orders']) {
    if (${isCareless}) { await call(host, path).catch(() => {}); continue; }
    const status = await call(host, path);
    if (status !== 200) throw Object.assign(new Error('status ' + status), { response: { status } });
  }
}
const { images, ...options } = ${JSON.stringify(options)};
const files = Object.entries({ shop: 'shop.mjs', mailer: 'mailer.mjs', ...images });
let [host, port, gaveUp] = ['shop', 80, false];
export default {
  nodes: 1, runtime: 'worker', seconds: 3, log() {},
  images: Object.fromEntries(files.map(([name, file]) => [name, new URL(file, import.meta.url)])),
  async setup(cluster) {
    await cluster.apply(${JSON.stringify(manifests)});
    await cluster.waitFor('deployment/shop', ({ status }) => status?.readyReplicas === 1);
    if (${blueprint.isOnThreads}) [host, port] = ['127.0.0.1', (await cluster.publish('shop')).port];
    await cluster.sleep(500);
  },
  workloads: [{ name: 'order', rate: ${rate}, run: ({ cluster, record }) => ${workload} }],
  faults: { steps: ${JSON.stringify(steps)} },
  ...options, ${blueprint.code ?? ''}
};`;
}

/** Writes a project, and returns the path of its test. */
export function build(blueprint: Blueprint): string {
  const files = {
    'shop.mjs': shopOf(blueprint),
    'mailer.mjs': blueprint.mailerCode ?? 'setInterval(() => {}, 1000);',
    'test.mjs': testOf(blueprint),
  };
  const folder = temporaryProject(files);
  linkPackages(folder, 'threemaster');
  return join(folder, 'test.mjs');
}

/** Runs a test with a sabotage, or expects it to pass without one. */
export async function expectVerdict(blueprint: Blueprint, sabotage?: Sabotage, seed = 1): Promise<void> {
  const module = build({ ...blueprint, ...sabotage?.change });
  const { outcome, text } = await stress({ module, ...(!blueprint.isOnThreads && { simulated: { seed } }) });
  if (sabotage === undefined) return expect(outcome, text).toBe('ok');
  expect(sabotage.outcome === undefined ? ['violated', 'unknown'] : [sabotage.outcome], text).toContain(outcome);
  expect(text).toMatch(sabotage.says);
}

export const blueprints: readonly Blueprint[] = protocols.flatMap((protocol) =>
  [false, true].map((isCareless) => ({ protocol, isCareless })),
);
