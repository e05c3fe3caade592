/** `lab operator` in CI: searches that are stopped, continued and split, and the commands that they print. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, existsSync, rmSync, symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { quoted } from '../../../../src/base/shell-word.ts';
import { exploreCrashes } from '../../../../src/lab.ts';
import { withSecondRuns } from '../../../support/second-runs.ts';
import { careful, careless, crash, Project, site } from './small-operator.ts';

vi.setConfig({ testTimeout: 600_000 });

const lab = `${quoted(process.execPath)} ${quoted(resolve('dist/command.js'))} lab`;
const command = `${lab} operator`;
const small = "--nodes 0 --controllers '' --no-scheduler --quiet 300ms --settle 1s";

/** Runs a line in a process group of its own. */
function type(project: Project, line: string) {
  const child = spawn('/bin/sh', ['-c', line], {
    cwd: project.folder,
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = Promise.all([text(child.stdout), once(child, 'exit')]).then(([stdout, [code]]) => ({ stdout, code }));
  return { group: -Number(child.pid), ended };
}

test("the operator gets the variables of its command, and only the scenario gets those of the user's shell", async () => {
  using project = new Project(
    `(await import('node:fs')).writeFileSync('operator.json', JSON.stringify(process.env)); ${careful}`,
  );
  project.write('site.json', JSON.stringify(site));
  const flags = `--scenario site.json --exec 'echo $CLOUD_TOKEN > scenario.txt' --runs 1`;
  const variables = 'CLOUD_TOKEN=private GOPATH=/go';
  await type(project, `${variables} ${command} ${small} ${flags} -- env LEVEL=debug node manager.mjs`).ended;
  const seen = JSON.parse(project.read('operator.json'));
  expect(seen).toMatchObject({ LEVEL: 'debug', GOPATH: '/go', PATH: process.env.PATH });
  expect(seen).not.toHaveProperty('CLOUD_TOKEN');
  expect(project.read('scenario.txt')).toBe('private\n');
});

test.each(withSecondRuns(['SIGTERM', 'SIGHUP']))(
  'after %s to its process group, a search reports its failure',
  async (signal) => {
    using project = new Project(careless);
    project.write('site.json', JSON.stringify(site));
    const flags = '--scenario site.json --jobs 1 --junit junit.xml';
    const { group, ended } = type(project, `exec ${command} ${small} ${flags} -- node manager.mjs`);
    await expect.poll(() => project.read('search-operator.jsonl'), { timeout: 400_000 }).toContain('is missing');
    expect(project.read('junit.xml')).toContain('The search has not finished');
    process.kill(group, signal);
    const { stdout, code } = await ended;
    expect(stdout).toMatch(new RegExp(`^The operator does not survive: ${crash}.*stopped by ${signal}`, 's'));
    expect(code).toBe(1);
    expect(existsSync(project.path('failure-operator.json'))).toBe(true);
    expect(project.read('junit.xml')).toMatch(/tests="11" failures="1" errors="1" skipped="9"/);
  },
);

test.each(
  withSecondRuns([
    ['files', `--scenario "it's a site.json" --until 'test "$KUBECONFIG"' --ignore 'pod/a-*'`, 'lab operator'],
    ['a pipe', `--scenario "it's a site.json" --manifests - < namespace.yaml`, 'lab replay'],
  ]),
)('the command that repeats a failure works as printed, after a test with %s', async (_name, flags, expected) => {
  using project = new Project(careless);
  project.write("it's a site.json", JSON.stringify(site));
  project.write('namespace.yaml', '{ apiVersion: v1, kind: Namespace, metadata: { name: web } }');
  const first = await type(
    project,
    `${command} ${small} ${flags} --runs 1 --save 'a b.json' -- node manager.mjs '$x y'`,
  ).ended;
  const [, again = ''] = /Run it again: (.*)/.exec(first.stdout) ?? [];
  expect(again).toContain(expected);
  const { stdout, code } = await type(project, again).ended;
  expect([stdout.split('\n')[0], code]).toEqual([`The operator does not survive: ${crash}`, 1]);
});

test.each(['0.3.0-ccece23b', '0.7.0'])('the failure file %s/operator still fails', async (release) => {
  using project = new Project(careless);
  copyFileSync(`test/support/fixtures/failure-files/${release}/operator-1.json`, project.path('failure.json'));
  const { stdout, code } = await type(project, `${lab} replay failure.json`).ended;
  expect([stdout.split('\n')[0], code]).toEqual([`The operator does not survive: ${crash}`, 1]);
});

test('the time limit ends a run without faults that would never end', async () => {
  using project = new Project(careful);
  const report = await exploreCrashes({ ...project.options, check: () => new Promise(() => {}), minutes: 0.1 });
  expect(report.text).toMatch(/^UNKNOWN {2}The search was stopped at its time limit of 0.1 minutes during the runs/);
  expect(project.read('junit.xml')).toMatch(/tests="1" failures="0" errors="1".*time limit/s);
});

test('a failure whose second run is stopped is neither confirmed nor passed', async () => {
  using project = new Project(careless);
  const stop = new AbortController();
  let runs = 0;
  const report = await exploreCrashes({
    ...project.options,
    // Three runs without faults come first.
    prepare: () => ++runs === 5 && stop.abort(),
    only: crash,
    signal: stop.signal,
  });
  expect(report).toMatchObject({ outcome: 'unknown', failures: [], unsteady: [{ runs: 1 }] });
  expect(report.text).toContain(`${crash} (was not run again): secret/second is missing`);
  expect(project.read('junit.xml')).toContain('failures="0" errors="2"');
});

test('an error in the middle of a search leaves the failures so far', async () => {
  using project = new Project(careless);
  symlinkSync(process.execPath, project.path('node'));
  const report = await exploreCrashes({
    ...project.options,
    program: [project.path('node'), project.path('manager.mjs')],
    jobs: 1,
    onProgress: ({ done }) => done === 1 && rmSync(project.path('node')),
  });
  expect(report.text).toMatch(/^The operator does not survive.*ended with an error: the operator cannot be started/s);
  expect(project.read('junit.xml')).toContain('failures="1" errors="1" skipped="9"');
});

test('a continued search names the results that it takes over, and drops those of changed code', async () => {
  using project = new Project(careful);
  const options = { ...project.options, searchFile: project.path('search.jsonl'), runsMax: 1 };
  expect(await exploreCrashes(options)).toMatchObject({ outcome: 'unknown', points: 1 });
  const same = await exploreCrashes({ ...options, resume: true, runsMax: 0 });
  expect(same.text).toMatch(new RegExp(`1 result taken over from an earlier search.*\\n {2}${crash}`));
  project.write('rule.mjs', careless);
  const changed = await exploreCrashes({ ...options, resume: true });
  expect(changed).toMatchObject({ outcome: 'violated', points: 1 });
  expect(changed.text).toMatch(/started over, without the 1 earlier result .*changes to: \S*rule\.mjs/);
});

test('the shards of a search have each fault once', async () => {
  using project = new Project(careful);
  const faults: string[] = [];
  for (const shard of ['1/2', '2/2']) {
    const report = await exploreCrashes({ ...project.options, shard, runsMax: 0 });
    expect(report.text).toMatch(new RegExp(`Shard ${shard} has [23] of 5 single faults`));
    faults.push(...(project.read('junit.xml').match(/name="[^"]* in step 1"/g) ?? []));
  }
  expect([faults.length, new Set(faults).size]).toEqual([5, 5]);
});

test('an operator that makes a new password at each start does not survive a crash', async () => {
  using project = new Project(`export async function reconcile({ call }) {
    const secret = { metadata: { name: 'first' }, stringData: { password: crypto.randomUUID() } };
    (await call('POST', 'secrets', secret)) ?? (await call('PUT', 'secrets/first', secret));
  }`);
  const { failures } = await exploreCrashes({ ...project.options, only: crash });
  expect(failures[0]?.errors).toEqual([
    expect.stringMatching(/^the random value in data.password of secret\/first was/),
  ]);
});

test("an operator fails if a stale cache of its members makes it delete a successor's volume", async () => {
  // The second site removes the member, and the third one brings it back.
  using project = new Project(`export async function reconcile({ call, create }) {
    const isShrunk = (await call('GET', 'configmaps?labelSelector=type')).items.length === 2;
    const cached = (await call('GET', 'serviceaccounts?resourceVersion=0&labelSelector=member')).items[0];
    const member = isShrunk ? await call('DELETE', 'serviceaccounts/member') : cached;
    const metadata = { name: 'member', labels: { member: 'yes' }, finalizers: ['example.com/volume'] };
    if (!member?.metadata.deletionTimestamp) return [await call('POST', 'serviceaccounts', { metadata }), await create('volume')];
    await call('DELETE', 'secrets');
    await call('PUT', 'serviceaccounts/member', { ...member, metadata: { ...member.metadata, finalizers: [] } });
  }`);
  const scenario = ['a', 'b', 'c'].map((name) => ({ ...site, metadata: { ...site.metadata, name } }));
  const only = 'old cache of serviceaccounts after step 3 as of deletecollection secrets default in step 2';
  const report = await exploreCrashes({ ...project.options, scenario, only });
  expect(report.text).toContain(`does not survive: ${only}`);
  expect(report.text).toContain('secret/volume is missing');
});
