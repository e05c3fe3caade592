/** Which crashes of pods are violations, which are counted, and which ends are no crashes. */
import { expect, test } from 'vitest';
import type { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { deploy, server, service, withImages } from './services.ts';

const claim = 'only faults crash them';
const call = (path = '') => fetch(`http://web/${path}`, { signal: AbortSignal.timeout(300) });
const killWeb = { steps: [{ at: '500ms', kill: 'pod/web' }] };
const pauseWeb = (forMs: number) => ({ steps: [{ at: '500ms', pause: 'pod/web', for: `${forMs}ms` }] });
const typeError = 'setTimeout(() => undefined.total)';
/** Runs `code` at each start but the first, with the time of the first restart in `since`. */
const atRestarts = (code: string) =>
  `if (fs.existsSync('/data/ran')) {
    if (!fs.existsSync('/data/since')) fs.writeFileSync('/data/since', String(Date.now()));
    const since = Number(fs.readFileSync('/data/since', 'utf8')); ${code} }
  fs.writeFileSync('/data/ran', '')`;

async function run(modules: Record<string, string>, options: object = {}) {
  const verdict = await stress({
    ...withImages(modules),
    simulated: { seed: 1 },
    seconds: 2,
    setup: (cluster) => deploy(cluster, 'web'),
    workloads: [{ rate: 5, run: () => call() }],
    ...options,
  });
  const { outcome, details = [], seen = [] } = verdict.findings.find((finding) => finding.claim === claim) ?? {};
  const counted = verdict.notApplied.filter((each) => each.claim === claim).map(({ reason }) => reason);
  return { verdict, outcome, details: details.join('\n'), source: seen[0]?.source, counted };
}

test.each([
  ['an uncaught error', typeError, /code 1: TypeError: Cannot read .*\n +at .*web\.mjs:5/],
  ['an unhandled rejection', `Promise.reject(new Error('no lamp'))`, /code 1: Error: no lamp/],
  ['a failing exit', `console.log('giving up'); process.exit(3)`, /code 3: giving up/],
])('%s without a fault is a violation', async (_, code, text) => {
  const { verdict, details } = await run({ web: server(`if (count === 6) { ${code} }`) });
  expect(verdict.outcome).toBe('violated');
  expect(details).toMatch(text);
});

const pauseMaster = { faults: { steps: [{ at: '200ms', pause: 'master-0', for: '1s' }] }, seconds: 4 };
const onceAt = (count: number, code: string) => ({
  web: server(`if (count === ${count} && !fs.existsSync('/data/x')) { fs.writeFileSync('/data/x', ''); ${code} }`),
});

test('an exception during a fault is a violation, and the verdict shows how to allow it', async () => {
  const result = await run(onceAt(4, typeError), pauseMaster);
  expect(result).toMatchObject({ outcome: 'violated', source: { line: 5 } });
  const [, advice] = /classifyCrash: (.*)/.exec(result.details) ?? [];
  const allowed = await run(onceAt(4, typeError), {
    ...pauseMaster,
    classifyCrash: new Function(`return ${advice}`)(),
  });
  expect(allowed.verdict.outcome, allowed.verdict.text).toBe('ok');
  expect(allowed.verdict.text).toMatch(
    /1 case exempted: container web exited with code 1 as the test expects: TypeError/,
  );
});

test('a deliberate exit during a fault is counted, unless the test forbids it', async () => {
  const modules = onceAt(4, `console.error(new Error('lost the lease')); process.exit(1)`);
  const { verdict } = await run(modules, pauseMaster);
  expect(verdict.outcome, verdict.text).toBe('ok');
  expect(verdict.text).toMatch(
    /1 case exempted: container web exited with code 1 during or after a fault: Error: lost/,
  );
  expect((await run(modules, { ...pauseMaster, classifyCrash: () => 'violation' })).outcome).toBe('violated');
});

test('an exception that a handler survives needs a fault, which does not excuse a programming error', async () => {
  const web = (code: string) => server(`if (count === 4) ${code}`, `process.on('uncaughtException', console.error)`);
  const rejecting = { web: web(`Promise.reject(new Error('gone'))`) };
  expect((await run(rejecting)).details).toMatch(/had an uncaught exception: Error: gone/);
  expect((await run(rejecting, pauseMaster)).verdict.outcome).toBe('ok');
  expect((await run({ web: web(typeError) }, pauseMaster)).details).toMatch(/had an uncaught exception: TypeError/);
});

test('a crash loop after a kill is found, even if each turn takes seconds', async () => {
  const web = server('', atRestarts(`setTimeout(() => process.exit(1), 3_000)`));
  expect((await run({ web }, { faults: killWeb, seconds: 6 })).details).toMatch(/web, .*exited with code 1/);
});

test('a request without a timeout may lose its server to a power failure', async () => {
  const web = server(`return setTimeout(() => response.end(), 400)`);
  const faults = { steps: [{ at: '200ms', kill: 'every node', for: '1s' }] };
  const { verdict } = await run(
    { web },
    { faults, workloads: [{ run: () => fetch('http://web'), clients: 2, rate: 4 }], seconds: 4 },
  );
  expect(verdict.text).toMatch(/^OK.*1 indeterminate/s);
});

test('a body that a kill cuts short is no violation, also without keep-alive', async () => {
  const web = server(`response.write('a'); return setTimeout(() => response.end(), 400)`);
  const read = async () => (await fetch('http://web', { headers: { connection: 'close' } })).text();
  const { verdict } = await run({ web }, { faults: killWeb, workloads: [{ run: read }] });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('a kill, a completed Job and an exit code on SIGTERM are no crashes', async () => {
  const job = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'job' }] } };
  const web = server('', `process.on('SIGTERM', () => { console.error(new Error('closing')); process.exit(1); })`);
  const setup = async (cluster: Cluster) => {
    await cluster.apply({ apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'job' }, spec: { template: job } });
    await deploy(cluster, 'web');
    await cluster.api.delete('pod/web');
    await cluster.waitForDeleted('pod/web');
    await deploy(cluster, 'web');
  };
  const result = await run({ web, job: '' }, { setup, faults: killWeb, classifyCrash: () => 'violation' });
  expect(result, result.verdict.text).toMatchObject({ outcome: 'holds', counted: [] });
});

test('a TypeError in the handler of SIGTERM is a violation', async () => {
  const check = (cluster: Cluster) => cluster.api.delete('pod/web').then(() => cluster.waitForDeleted('pod/web'));
  const { details } = await run({ web: server('', `process.on('SIGTERM', () => undefined.close())`) }, { check });
  expect(details).toMatch(/TypeError/);
});

test('a TypeError that was caught earlier does not explain the exit code 1 after SIGTERM', async () => {
  const check = (cluster: Cluster) => cluster.api.delete('pod/web').then(() => cluster.waitForDeleted('pod/web'));
  const logging = `setInterval(() => { try { null.x } catch (error) { console.error(String(error)) } }, 200);`;
  const { outcome } = await run(
    { web: server('', `${logging} process.on('SIGTERM', () => process.exit(1))`) },
    { check },
  );
  expect(outcome).toBe('holds');
});

test('the name to accept is printed as it is, even if a Secret has a part of it', async () => {
  const setup = async (cluster: Cluster) => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'db' }, stringData: { password: 'exited' } };
    await cluster.apply(secret);
    await deploy(cluster, 'web');
  };
  const { details } = await run(onceAt(6, 'process.exit(3)'), { setup });
  expect(details).toContain('accept: ["container web exited with code 3"]');
});

test('a failed liveness probe needs a fault', async () => {
  const livenessProbe = { httpGet: { port: 80, path: '/live' }, periodSeconds: 1, failureThreshold: 1 };
  const setup = (cluster: Cluster) =>
    deploy(cluster, 'web', { livenessProbe: { ...livenessProbe, initialDelaySeconds: 1 } });
  const hanging = await run({ web: server('if (count > 6) return') }, { setup, seconds: 4 });
  expect(hanging.details).toMatch(/pod\/web, container web failed its liveness or startup probe: GET \/live/);
  const paused = await run({ web: server() }, { setup, seconds: 5, faults: pauseWeb(3_000) });
  expect(paused).toMatchObject({ outcome: 'holds', counted: [expect.stringMatching(/probe during or after a fault/)] });
});

test('a crash loop that a fault has begun must end', async () => {
  const exit = `{ console.error(new Error('the lock is held')); process.exit(1) }`;
  const locked = `if (Date.now() < since + 12_000) ${exit}`;
  const recovering = await run({ web: server('', atRestarts(locked)) }, { faults: killWeb });
  expect(recovering.outcome, recovering.verdict.text).toBe('holds');
  expect(recovering.counted).toContainEqual(expect.stringMatching(/during or after a fault.*the lock is held/));
  const endless = await run({ web: server('', atRestarts(exit)) }, { faults: killWeb });
  expect(endless.details).toMatch(/keeps crashing after the last fault.*the lock is held/);
  const damaged = await run({ web: server('', atRestarts(`JSON.parse('{')`)) }, { faults: killWeb });
  expect(damaged.details).toMatch(/SyntaxError/);
});

test('a pod may crash while its server is still starting', async () => {
  const setup = async (cluster: Cluster) => {
    await cluster.apply([service('db')[0], ...service('web')]);
    await cluster.sleep(500);
    await deploy(cluster, 'db');
    await cluster.waitFor('pod/web', 'Ready');
    await cluster.sleep(200);
  };
  const result = await run({ web: server('', `await fetch('http://db')`), db: server() }, { setup });
  expect(result.verdict.outcome, result.verdict.text).toBe('ok');
  expect(result.counted).toEqual([expect.stringMatching(/while its servers were starting: TypeError: fetch failed/)]);
});

test.each([
  ['with a probe', {}],
  ['without a probe', { readinessProbe: undefined }],
])('a service %s may crash at its start while a fault keeps its database down', async (_, container) => {
  const setup = (cluster: Cluster) => deploy(cluster, 'db').then(() => deploy(cluster, 'web', container));
  const migrate = `await fetch('http://db', { signal: AbortSignal.timeout(3_000) })`;
  const faults = { steps: [{ at: '200ms', pause: 'pod/db', for: '9s' }, ...killWeb.steps] };
  const { verdict, counted } = await run({ web: server('', migrate), db: server() }, { setup, faults, seconds: 24 });
  expect(verdict.outcome, verdict.text).toBe('ok');
  expect(counted).toEqual([expect.stringMatching(/exited with code 1 during or after a fault: .*TimeoutError/)]);
});

test.each([
  ['with a probe', {}],
  ['without a probe', { readinessProbe: undefined }],
])('a running service %s may not crash of the same error', async (_, container) => {
  const setup = (cluster: Cluster) => deploy(cluster, 'db').then(() => deploy(cluster, 'web', container));
  const web = server(`fetch('http://db', { signal: AbortSignal.timeout(300) })`);
  const faults = { steps: [{ at: '500ms', pause: 'pod/db', for: '1s' }] };
  expect((await run({ web, db: server() }, { setup, faults })).details).toMatch(/TimeoutError/);
});

test('a CronJob has run if the test has made a Job from it', async () => {
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'job', image: 'job' }] } };
  const batch = { apiVersion: 'batch/v1', metadata: { name: 'yearly' } };
  const setup = async (cluster: Cluster) => {
    await cluster.apply({
      ...batch,
      kind: 'CronJob',
      spec: { schedule: '0 0 29 2 *', jobTemplate: { spec: { template } } },
    });
    await cluster.apply({ ...batch, kind: 'Job', spec: { template } });
    await deploy(cluster, 'web');
  };
  const { verdict } = await run({ web: server(), job: '' }, { setup });
  expect(verdict.outcome, verdict.text).toBe('ok');
});

test('classifyCrash lets a pod fail on purpose, and its own mistakes are reported', async () => {
  const modules = { web: server(), flaky: `console.log('on purpose'); process.exit(2)` };
  const setup = (cluster: Cluster) => cluster.apply(service('flaky')).then(() => deploy(cluster, 'web'));
  const seen: unknown[] = [];
  const classifyCrash = (crash: unknown) => seen.push(crash) && 'expected';
  expect((await run(modules, { setup, classifyCrash })).verdict.outcome).toBe('ok');
  expect(seen[0]).toEqual({ namespace: 'default', pod: 'flaky', container: 'flaky', exitCode: 2, log: 'on purpose\n' });
  expect((await run(modules, { setup, classifyCrash: () => true })).details).toMatch(/classifyCrash failed.*true/);
});

test('a container that cannot start is an obstacle, also if nobody waits for it', async () => {
  const setup = (cluster: Cluster) =>
    cluster.apply(service('job', { command: ['python3', 'job.py'] })).then(() => deploy(cluster, 'web'));
  const { verdict } = await run({ web: server(), job: '' }, { setup });
  expect(verdict.text).toMatch(/^UNKNOWN.*obstacle.*pod\/job, container job.*python3/s);
});

test.each([
  ['a prefix', `console.error('fatal:', error)`],
  ['JSON', `console.log(JSON.stringify({ level: 60, err: { type: error.name, stack: error.stack } }))`],
])('a TypeError that is logged with %s is not excused by an earlier fault', async (_, log) => {
  const handler = `process.on('uncaughtException', (error) => { ${log}; process.exit(1); })`;
  const faults = { steps: [{ at: '200ms', pause: 'master-0', for: '100ms' }] };
  const { details } = await run({ web: server(`if (count === 16) ${typeError}`, handler) }, { faults, seconds: 4 });
  expect(details).toMatch(/exited with code 1: TypeError: Cannot read/);
});

test('a slow crash loop with a network error is not excused by the kill that has begun it', async () => {
  const web = server('', atRestarts(`setTimeout(() => fetch('http://127.0.0.1:81'), 5_000)`));
  const { verdict, details } = await run({ web }, { faults: killWeb, seconds: 12 });
  expect(verdict.outcome, verdict.text).toBe('violated');
  expect(details).toMatch(/fetch failed/);
});

test('a pod that never reaches its server is a violation', async () => {
  const setup = (cluster: Cluster) =>
    cluster.apply(service('job', {}, { restartPolicy: 'Never' })).then(() => deploy(cluster, 'web'));
  const { details } = await run({ web: server(), job: `await fetch('http://misspelt')` }, { setup });
  expect(details).toMatch(/pod\/job never came up, container job exited with code 1: TypeError: fetch failed/);
});

test('an uncaught error during teardown is a violation', async () => {
  const teardown = (cluster: Cluster) => {
    setTimeout(() => undefined.total);
    return cluster.sleep(10);
  };
  const { verdict } = await run({ web: server() }, { teardown });
  expect(verdict.outcome).toBe('violated');
  expect(verdict.text).toMatch(/TypeError/);
});
