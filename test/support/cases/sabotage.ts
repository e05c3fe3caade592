/** Tests of a service that pass, and ways to sabotage them. No sabotaged test may end in `OK`. */
import { expect } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { type Blueprint, build, pause } from './shop-project.ts';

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
  /** The test passes if it accepts the names that the verdict prints. */
  readonly isAcceptable?: true;
}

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
const acceptable = { isAcceptable: true };
const careful = { protocol: 'fetch', isCareless: false } as const;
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

const job = (spec: object) => ({
  ...lateJob,
  spec: {
    ...spec,
    template: {
      metadata: { labels: { app: 'job' } },
      spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'job' }] },
    },
  },
});
const withJob = (code: string, spec = {}) => ({
  manifests: [job(spec)],
  files: { 'job.mjs': code },
  options: { images: { job: 'job.mjs' } },
});
const mailerServer = (status: string) => `import http from 'node:http';
  let count = 0;
  http.createServer((_, response) => response.writeHead(${status}).end()).listen(80);`;
const calling = {
  ...careful,
  mailerCode: `setInterval(() => fetch('http://shop/mail', { method: 'POST' }).catch(() => {}), 500)`,
};
const stock = `assert.equal(await call(host, '/stock'), 200, 'the stock is wrong')`;
const wrongAssertion = `(async () => assert.equal(1, 2, 'no lamp'))()`;

/** Each of these is noticed in the calm period, or by the record of incidents. */
const quietSabotages: Readonly<Record<string, Sabotage>> = {
  'one error long after a fault': unknown(
    { ...careful, handler: 'if (count === 150) return 503', options: { seconds: 20 } },
    /status 503.* from which the system had recovered/,
    { ...slow, ...acceptable, isOfPlan: true },
  ),
  'a wait that times out': unknown(
    {
      workload: `order(host).then(() => ++count === 1 && cluster.waitFor('pod/none', 'Ready', { timeoutMs: 1 })).then(() => {})`,
      steps: [],
    },
    /order failed with \w+ before any fault/,
    { ...acceptable, ...slow },
  ),
  'one of three replicas that hangs': violated(
    {
      ...careful,
      replicas: 3,
      handler: 'if (wasPaused) return null',
      rate: 20,
      steps: [{ ...pause, at: '2s', pause: 'random pod with app=shop' }],
    },
    /makes progress/,
    slow,
  ),
  'a request that waits until the end of the run': unknown(
    {
      ...careful,
      handler: 'if (count === 3) return null',
      code: `workloads: [{ clients: 2, rate: 4, run: ({ signal }) => call(host, '/orders', signal) }]`,
      options: { seconds: 8 },
      steps: [],
    },
    /POST \/orders ended with no reply/,
    { ...slow, ...acceptable },
  ),
  'a body that breaks off': unknown(
    {
      ...careful,
      prelude: `createServer((socket) => socket.once('data', () => socket.end('HTTP/1.1 200 OK\\r\\ncontent-length: 9\\r\\n\\r\\nlamp'))).listen(81)`,
      workload: `cluster.api.list('pods', { selector: 'app=shop' }).then(([pod]) => fetch('http://' + pod.status.podIP + ':81/list')).then(() => order(host))`,
    },
    /GET \/list ended with a broken body/,
    { ...slow, ...acceptable },
  ),
  'a refused connection that a client of another protocol ignores': unknown(
    { protocol: 'tcp', workload: `once(connect(81, '127.0.0.1'), 'connect').catch(() => {}).then(() => order(host))` },
    /order failed with ECONNREFUSED/,
    { ...slow, ...acceptable },
  ),
  'a workload with a single operation': unknown(
    { ...careful, rate: 0.1, handler: 'if (wasPaused) return null' },
    /stopped sending/,
    {
      ...slow,
      ...acceptable,
      isOfPlan: true,
    },
  ),
  'a workload that finishes before the faults, with a check': unknown(
    {
      ...careful,
      workload: '(count++ ? null : order(host))',
      handler: 'if (wasPaused) return null',
      code: 'check() {}',
    },
    /stopped sending/,
    { ...slow, isOfPlan: true },
  ),
  'a timer that goes wrong after the check': violated(
    {
      ...careful,
      prelude: 'let isWrong = false; setTimeout(() => (isWrong = true), 20_000)',
      handler: `if (isWrong && path === '/stock') return 409`,
      code: `check: async () => ${stock}`,
    },
    /the stock is wrong/,
    slow,
  ),
  'an assertion under allSettled': unknown(
    { workload: `order(host).then(() => Promise.allSettled([${wrongAssertion}]))` },
    /order swallowed an assertion.*test\.mjs:\d+.*no lamp/,
    acceptable,
  ),
  'an assertion that a check catches': unknown(
    { code: `check: () => ${wrongAssertion}.catch(() => {})` },
    /check swallowed an assertion/,
  ),
  'an assertion that classify excuses': unknown(
    {
      code: `workloads: [{ rate: 4, classify: () => 'refused', run: () => order(host).then(() => ++count === 8 ? ${wrongAssertion} : null) }]`,
    },
    /swallowed an assertion/,
  ),
  'a workload that returns false': unknown(
    { workload: 'order(host).then(() => false)' },
    /order returned false/,
    acceptable,
  ),
  'a check that uses up its data': unknown(
    { code: `check: ((lost) => () => assert.deepEqual(lost.splice(0), []))(['lamp'])` },
    /can be luck.*settleMs/,
  ),
  'a check that only some replicas pass': violated(
    {
      ...careful,
      replicas: 3,
      handler: `if (wasPaused && path === '/stock') return 409`,
      workload: `call(host, '/orders')`,
      steps: [{ ...pause, pause: 'random pod with app=shop' }],
      code: `check: async () => ${stock}, settleMs: 5000`,
    },
    /the stock is wrong/,
    slow,
  ),
  'a fault that misses the load': unknown(
    { steps: [{ ...pause, pause: 'every pod with app=mailer' }] },
    /never used pod\/mailer/,
    {
      ...slow,
      ...acceptable,
      isOfPlan: true,
    },
  ),
  'a test that judges nothing': unknown({ code: 'workloads: []' }, /only crashes are judged/, acceptable),
  'a worker that ends with the exit code 0': violated(
    { mailerCode: 'setTimeout(() => {}, 15_000)' },
    /container mailer exited with code 0/,
    slow,
  ),
  'a liveness probe with a wrong path': violated(
    { mailerCode: mailerServer('404'), mailer: { livenessProbe: { httpGet: { port: 80, path: '/helth' } } } },
    /GET \/helth at port 80: .*404/,
    slow,
  ),
  'a probe that fails once': unknown(
    {
      mailerCode: mailerServer('++count === 2 ? 500 : 200'),
      mailer: { livenessProbe: { httpGet: { port: 80 }, periodSeconds: 1 } },
      steps: [],
    },
    /mailer failed its liveness probe.*500/,
    { ...slow, ...acceptable },
  ),
  'a Job that never ends': unknown(withJob('setInterval(() => {}, 1000)'), /job\/late has not ended/, {
    ...slow,
    ...acceptable,
  }),
  'a Job that a fault ends for good': unknown(
    {
      ...withJob('setTimeout(() => {}, 8000)', { backoffLimit: 0 }),
      steps: [pause, { at: '1s', kill: 'every pod with app=job' }],
    },
    /job\/late has failed/,
    { ...slow, ...acceptable, isOfPlan: true },
  ),
  'a CronJob that fails for good after a fault': unknown(
    {
      ...withJob('', {}),
      manifests: [
        { ...cronJob, spec: { schedule: '* * * * *', jobTemplate: { spec: job({ backoffLimit: 0 }).spec } } },
      ],
      files: { 'job.mjs': 'process.exitCode = 1' },
      steps: [{ ...pause, for: '70s' }],
      options: { images: { job: 'job.mjs' }, seconds: 150 },
      rate: 1,
    },
    /cronjob\/yearly has failed/,
    { ...slow, isOfPlan: true },
  ),
  'an error before a conflict': unknown(
    {
      ...careful,
      handler: 'if (count === 3) return 500',
      steps: [],
      code: `workloads: [{ rate: 4, classify: () => 'conflict', run: () => call(host, '/stock').then(() => call(host, '/orders')).then(() => ++count % 2 || Promise.reject(new Error('sold out'))) }]`,
    },
    /status 500 before any fault/,
  ),
  'a request of the check that fails for good': unknown(
    {
      ...careful,
      handler: `if (wasPaused && path === '/metrics') return 500`,
      code: `check: () => call(host, '/metrics')`,
    },
    /keeps failing|from which the system had recovered/,
    { ...slow, needsFault: true },
  ),
  'an exception of a ready service without a fault': violated(
    { handler: `if (count === 3) fetch('http://127.0.0.1:81')`, steps: [] },
    /exited with code 1: TypeError: fetch failed/,
  ),
  'a Secret at the end of an exception': violated(
    {
      manifests: [secret('correct-horse-battery-staple')],
      handler: `if (count === 3) throw new Error('the payment provider refused the key ' + ['correct-horse', 'battery-staple'].join('-'))`,
    },
    /includes\("Error: the payment provider refused the key"\)/,
  ),
  'a worker whose requests always fail': unknown(
    { ...calling, handler: `if (path === '/mail') return 500`, steps: [] },
    /POST \/mail between pods ended with HTTP status 500/,
    { ...slow, ...acceptable },
  ),
  'a worker whose requests fail for good after a fault': unknown(
    { ...calling, handler: `if (wasPaused && path === '/mail') return 500` },
    /between pods .*keeps failing/,
    { ...slow, needsFault: true },
  ),
  'a real file': unknown(
    { workload: `import('node:fs/promises').then(({ stat }) => stat('.')).then(() => order(host))` },
    /calls .* real I\/O/,
    { ...slow, ...acceptable },
  ),
  'a name outside of the cluster': unknown(
    { mailerCode: `fetch('http://mail.example.com').catch(() => {}); setInterval(() => {}, 1000)` },
    /looks up mail.example.com/,
    { ...slow, ...acceptable },
  ),
  'a Dockerfile that starts the module differently': unknown(
    { files: { Dockerfile: 'FROM node:26\nWORKDIR /app\nCOPY . .\nCMD node shop.mjs\n' } },
    /would start it differently/,
    acceptable,
  ),
};

/** These do not depend on how the workload talks to the shop. */
export const sabotagesOfTest: Readonly<Record<string, Sabotage>> = {
  ...quietSabotages,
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
    says: /mailer.* code 0/,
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
  'a service that fails every tenth request for good': violated(
    { handler: 'if (wasPaused && count % 10 === 0) return 500', rate: 20 },
    /makes progress/,
    { ...slow, ...ofStatus },
  ),
  'an error without a fault': unknown({ handler: 'if (count === 3) return 503', steps: [] }, /503.* before any fault/, {
    ...ofStatus,
    ...acceptable,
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
  'errors during a rollout': violated({ ...rollout, handler: 'if (isStopping) return 503' }, /during a rollout/, {
    ...slow,
    ...ofStatus,
  }),
};

/** The lab cannot know what a careless client of its own protocol has made of the replies. */
export function applies({ needsStatus }: Sabotage, { protocol, isCareless }: Blueprint, name: string): boolean {
  return protocol !== 'tcp' || !(needsStatus || (isCareless && name.includes('hangs')));
}

export const withRollout: Partial<Blueprint> = rollout;

/** Runs a test with a sabotage, or expects it to pass without one. */
export async function expectVerdict(blueprint: Blueprint, sabotage?: Sabotage, seed = 1): Promise<void> {
  const module = build({ ...blueprint, ...sabotage?.change });
  const test = { module, ...(!blueprint.isOnThreads && { simulated: { seed } }) };
  const { outcome, text } = await stress(test);
  if (sabotage === undefined) return expect(outcome, text).toBe('ok');
  expect(sabotage.outcome === undefined ? ['violated', 'unknown'] : [sabotage.outcome], text).toContain(outcome);
  expect(text).toMatch(sabotage.says);
  if (!sabotage.isAcceptable) return;
  const accept = [...text.matchAll(/accept: (\[.*\])/g)].flatMap(([, names]) => JSON.parse(names));
  const accepted = await stress({ ...test, accept });
  expect(accepted.outcome, `${text}\n${accepted.text}`).toBe('ok');
}
