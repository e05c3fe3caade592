/** The lab sees the traffic of pods in simulation: in triggers, traces, changed runs and forks. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replay, stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { tracePageIn } from '../../../support/trace-page.ts';

async function failedRun(module: string, options: object) {
  const failureFile = join(temporaryProject({}), 'failure.json');
  const verdict = await stress({
    module,
    simulated: { seed: 1 },
    seconds: 1,
    settleMs: 2_000,
    failureFile,
    ...options,
  });
  expect(verdict.outcome, verdict.text).toBe('violated');
  expect(JSON.parse(readFileSync(failureFile, 'utf8')).node).toBe(process.versions.node);
  return replay(failureFile);
}

test('a double charge is triggered at its request, told, replayed, forked and prevented', async () => {
  const when = 'any pod sends POST /charges';
  const steps = [
    { when, skip: 1, isolate: 'that member', for: '600ms' },
    { when, skip: 1, at: '20ms', kill: 'every pod with app=bank' },
  ];
  using run = await failedRun('examples/services/shop-test.mjs', { faults: { steps } });
  expect(run.isSame).toBe(true);
  expect(run.text).toMatch(
    /> pod\/bank\S+ +POST \/charges "order-2".*syncs.*held back.*exits with code 137.*POST \/charges "order-2"/s,
  );
  expect(run.text).not.toMatch(/> master-/);
  expect(run.about('order-2').text).toMatch(/isolate begins.*exits with code 137.*"order-2","order-2".* times\)/s);
  const charge = run.about('order-2').messages.find(({ type }) => type === 'POST /charges');
  await using fork = await run.at(`message ${charge.number}`);
  expect(await fork.api.list('pods')).toHaveLength(2);
  expect((await run.change({ lose: charge.number })).violation).toBeNull();
});

test('a trace has watch events and log lines, but no token and no value of a Secret', async () => {
  const folder = temporaryProject({
    'leaky.mjs': `import { readFileSync } from 'node:fs';
      const token = readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', 'utf8');
      const headers = { authorization: 'Bearer ' + token };
      console.log('password', process.env.password, 'token', token, 'end');
      const { body } = await fetch('https://kubernetes/api/v1/namespaces/default/secrets?watch=1', { headers });
      for await (const chunk of body) process.stdout.write(chunk);`,
    'test.mjs': `const object = (kind, rest) => ({ apiVersion: 'v1', kind, metadata: { name: 'leaky' }, ...rest });
      const apiGroup = 'rbac.authorization.k8s.io';
      export default {
        runtime: 'worker', images: { leaky: import.meta.resolve('./leaky.mjs') },
        setup: (cluster) => cluster.apply([
          object('Secret', { stringData: { password: 'hunter2' } }),
          object('RoleBinding', { apiVersion: apiGroup + '/v1', roleRef: { apiGroup, kind: 'ClusterRole', name: 'cluster-admin' }, subjects: [{ kind: 'ServiceAccount', name: 'default' }] }),
          object('Pod', { spec: { containers: [{ name: 'leaky', image: 'leaky', envFrom: [{ secretRef: { name: 'leaky' } }] }] } }),
        ]).then(() => cluster.waitFor('pod/leaky', 'Ready')),
        workloads: [{ rate: 2, run: ({ cluster }) => cluster.api.patch('secret/leaky', { stringData: { pin: 'swordfish' + Date.now() } }) }],
        check() { throw new Error('planted'); },
      };`,
  });
  using run = await failedRun(join(folder, 'test.mjs'), { seconds: 2 });
  expect(run.about('pod/leaky').text).toMatch(/logs password <redacted> token <redacted> end.*watch event.*MODIFIED/s);
  const traffic = JSON.stringify(run.messages.filter(({ traffic }) => traffic));
  for (const secret of ['hunter', 'swordfish'])
    for (const form of [secret, btoa(secret)]) expect(traffic).not.toContain(form);
});

test("a trace and its page have no password from a Secret's URL, and no key from its JSON", async () => {
  const folder = temporaryProject({
    'secret.json': JSON.stringify({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: 'shop' },
      stringData: { CONFIG: '{"apiKey":"swordfish-two"}', BANK_URL: 'http://shop:hunter-two@bank' },
    }),
    'shop.mjs': `import { createServer } from 'node:http';
      const { apiKey } = JSON.parse(process.env.CONFIG);
      const { password } = new URL(process.env.BANK_URL);
      createServer((request, reply) => reply.end('welcome ' + password)).listen(80);
      setInterval(() => {
        console.log('logging in with', password, 'and', apiKey);
        void fetch('http://localhost/charges?key=' + apiKey, { method: 'POST', body: JSON.stringify({ password }) });
      }, 500);`,
    'test.mjs': `import { fileURLToPath } from 'node:url';
      const containers = [{ name: 'shop', image: 'shop', envFrom: [{ secretRef: { name: 'shop' } }] }];
      export default {
        runtime: 'worker', images: { shop: import.meta.resolve('./shop.mjs') },
        async setup(cluster) {
          await cluster.apply(fileURLToPath(import.meta.resolve('./secret.json')));
          await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'shop' }, spec: { containers } });
          await cluster.waitFor('pod/shop', 'Ready');
        },
        workloads: [{ rate: 1, run() {} }],
        check() { throw new Error('pod/shop is wrong'); },
      };`,
  });
  using run = await failedRun(join(folder, 'test.mjs'), { seconds: 2 });
  for (const shown of [run.text + run.about('pod/shop').text, JSON.stringify(tracePageIn(run.toHtml()))]) {
    expect(shown).toContain('logging in with <redacted> and <redacted>');
    expect(shown).toContain('/charges?key=<redacted>');
    expect(shown).not.toMatch(/hunter|swordfish/);
  }
});
