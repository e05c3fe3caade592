/**
 * `lab operator` with the manifests of an operator: its webhook, its permissions, commands as steps, and whole
 * searches.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { sandboxBlocker } from '../../../../src/additions/operators/process/pod/sandbox.ts';
import { exploreCrashes, type ProgramCrashOptions } from '../../../../src/lab.ts';
import { nodeSystem } from '../../../../src/platform/cluster/node-system.ts';

const folder = mkdtempSync(join(tmpdir(), 'lab-shipped-'));
const fixture = 'test/support/fixtures/shipped-operator';
const manager = [process.execPath, `${fixture}/manager.mjs`];
const site = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { type: 'site' } } });
const options: ProgramCrashOptions = {
  program: [...manager, '{root}/etc/sites/tls', '{port:webhook}'],
  manifests: [fixture],
  isolate: false,
  scenario: [site('shop')],
  cluster: { nodes: 0, controllers: [], scheduler: false },
  quietMs: 300,
  settleMs: 1_000,
};
const timeout = 300_000;

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test
  .runIf(sandboxBlocker() === null)
  .concurrent('a program gets the files and ports of its pod', { timeout }, async () => {
    const report = await exploreCrashes({
      ...options,
      program: [...manager, '{args}'],
      isolate: true,
      scenario: [site('shop'), site('blog')],
      // The webhook refuses step 2 until the program is back.
      only: 'crash after create secrets default/sites-shop in step 1 until step 2',
    });
    expect(report.text).toMatch(/^The operator survives.*restarted.*you created configmaps default\/blog/s);
    expect(existsSync('/etc/sites')).toBe(false);
  });

test.concurrent('a search that was cut short is undecided, and finds the mistake when it continues', {
  timeout,
}, async () => {
  const files = { searchFile: join(folder, 'search.json'), junitFile: join(folder, 'junit.xml') };
  const careless = { ...options, ...files, program: [...options.program, 'careless'], runsMax: 1 };
  expect(await exploreCrashes(careless)).toMatchObject({ outcome: 'unknown', points: 1, omitted: 4 });
  await expect(exploreCrashes({ ...options, ...files, resume: true })).rejects.toThrow(
    'it belongs to a different operator',
  );
  const report = await exploreCrashes({ ...careless, resume: true });
  expect(report).toMatchObject({ outcome: 'violated', points: 2, omitted: 3 });
  expect(report.text).toMatch(/survive: refusal of create.*secret\/sites-shop is missing.*its log:\n {2}500 /s);
  expect(report.text).not.toContain('list configmaps');
  expect(readFileSync(files.junitFile, 'utf8')).toContain('tests="6" failures="1" errors="1" skipped="3"');
});

test.concurrent('a control run that ends differently leaves the outcome unknown', { timeout }, async () => {
  let runs = 0;
  const report = await exploreCrashes({
    ...options,
    scenario: [
      ({ api }) => api.apply({ ...site('shop'), data: { isLate: String(++runs > 2) } }),
      { until: ({ api }) => api.get('secret/sites-shop') },
    ],
  });
  expect(report).toMatchObject({ outcome: 'unknown', points: 0 });
  expect(report.text).toMatch(/^UNKNOWN {2}A control run.*--ignore .?configmap\/shop:data.isLate/s);
});

test.concurrent('an operator with a fixed port gets one run at a time', { timeout }, async () => {
  const port = String(await nodeSystem.listenablePort('127.0.0.1', 0));
  const report = await exploreCrashes({
    ...options,
    program: [...manager, '{root}/etc/sites/tls', port],
    manifests: [readFileSync(`${fixture}/install.yaml`, 'utf8').replaceAll('9443', port)],
    jobs: 2,
    runsMax: 0,
  });
  expect(report.text).toContain('warning: two concurrent runs without faults went differently');
});

const script = join(folder, 'step.mjs');
writeFileSync(script, 'console.log(process.env.KUBECONFIG === process.argv[2]); process.exitCode = 3;');
const withoutRule = readFileSync(`${fixture}/install.yaml`, 'utf8').replace('verbs: [create]', 'verbs: [get]');

test.concurrent.each<[string, Partial<ProgramCrashOptions>, RegExp]>([
  [
    'a missing rule',
    { manifests: [withoutRule] },
    /RBAC rule is missing.*sites:manager" cannot create resource "secrets"/s,
  ],
  [
    'a failed command',
    { scenario: [{ command: [process.execPath, script, '{kubeconfig}'] }] },
    /exit code 3\n {2}true/,
  ],
  ['a step without a change', { scenario: [site('shop'), site('shop')] }, /step 2 of the scenario does nothing/],
  ['a misspelt deletion', { scenario: [{ ...site('shpo'), $patch: 'delete' }] }, /configmap\/shpo, which does not/],
  ['a condition without a step', { scenario: [{ until: 'true' }] }, /must follow the step/],
  ['a chart', { manifests: ['test/external/clients/chart'] }, /run `helm template --include-crds /],
  ['an empty pipe', { manifests: ['\n'] }, /the manifests have no objects/],
])('%s is an error that says so', { timeout }, async (_name, changed, message) => {
  await expect(exploreCrashes({ ...options, jobs: 1, ...changed })).rejects.toThrow(message);
});
