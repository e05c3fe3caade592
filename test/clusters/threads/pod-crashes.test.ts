/** The rules for verdicts hold on threads, and in a process that has no test runner to catch errors. */
import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { stress } from '../../../src/lab.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { service, withImages } from '../simulated/pods/services.ts';

test('on threads, a crash is a violation, podLog has it, and a sidecar can be left out', async () => {
  const [, pod] = service('job', {}, { restartPolicy: 'Never', initContainers: [{ name: 'wait', image: 'absent' }] });
  let log = '';
  const verdict = await stress({
    ...withImages({ job: 'undefined.total' }),
    notSimulated: { containers: ['wait'] },
    seconds: 0.1,
    workloads: [],
    async setup(cluster) {
      await cluster.apply(pod);
      await cluster.waitFor('pod/job', ({ status }) => status.phase === 'Failed');
      log = await cluster.podLog('pod/job');
    },
  });
  expect(log).toMatch(/TypeError: Cannot read properties/);
  expect(verdict.text).toMatch(/^VIOLATED.*pod\/job, container job exited with code 1: TypeError.*container wait/s);
});

test.each([
  [
    'a subscriber throws',
    `(cluster) => { cluster.events$.subscribe(boom); return cluster.pause('master-0'); }`,
    /boom/,
  ],
  ['setup never ends', '() => new Promise(() => {})', /nothing is left that could settle it/],
])('the CLI prints a verdict if %s', (_, setup, text) => {
  const module = `const boom = () => { throw new Error('boom'); };
    export default { masters: 1, nodes: 0, seconds: 1, setup: ${setup} };`;
  const command = [resolve('dist/command.js'), 'lab', 'stress', 'test.mjs', '--simulated', '1'];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: temporaryProject({ 'test.mjs': module }),
    encoding: 'utf8',
  });
  expect({ status, stdout }, stderr).toMatchObject({ status: 1, stdout: expect.stringMatching(/^VIOLATED/) });
  expect(stdout).toMatch(text);
});
