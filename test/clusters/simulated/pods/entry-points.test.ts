/** What the shell and the launchers do not model is an obstacle, and what the real ones refuse is the user's crash. */
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { type Files, temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { has } from '../../../support/needs.ts';
import { deploy, server, service } from './services.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } } as const;

function project(base: string, instructions: string, files: Files): string {
  const Dockerfile = `FROM ${base}\nWORKDIR /app\nCOPY . .\n${instructions}`;
  return temporaryProject({ 'package.json': '{}', 'server.js': server(), Dockerfile, ...files });
}

/** The lines depend on a file that the script makes, so the dry run does not reach them. */
function verdictWith(lines: string, accept: readonly string[] = []) {
  const script = `node server.js &\nsleep 1\nif touch made && [ -f made ]; then\n${lines}\nfi\nwait\n`;
  const images = { web: project('node:26', 'CMD ["sh", "entry.sh"]', { 'entry.sh': script }) };
  const workloads = [{ run: () => fetch('http://web', { signal: AbortSignal.timeout(500) }), rate: 5 }];
  return stress({ ...options, images, accept, seconds: 3, setup: (cluster) => deploy(cluster, 'web'), workloads });
}

test.each([
  ['getopts a name || exit 1', 'getopts is a command of the real shell'],
  ['sort --bogus made || exit 1', 'sort: unrecognized option: --bogus'],
  ['npm start --mode fast || exit 1', 'npm: the option --mode is not supported: write it as'],
  ['npm -v || exit 1', 'npm: the option -v is not supported: do without it'],
  ['npm start --ws=true || exit 1', 'npm: the option --ws is not supported'],
  ['uname -p || exit 1', 'uname: unrecognized option: -p'],
  ['gosu node false || exit 1', 'gosu: the base image has no "gosu"'],
  ['python3 job.py || exit 1', '"python3" is no bin of the project'],
])('a crash after %j is unknown, and names the line', async (line, message) => {
  const { outcome, text } = await verdictWith(line);
  expect([outcome, text]).toEqual(['unknown', expect.stringContaining(`entry.sh, line 4: ${message}`)]);
});

test('a test can accept a command that has no effect here', async () => {
  const { outcome, text } = await verdictWith('ulimit -n 4096');
  const accepted = await verdictWith('ulimit -n 4096', ['entry.sh:4']);
  expect([outcome, accepted.outcome], accepted.text).toEqual(['unknown', 'ok']);
  expect(text).toContain('entry.sh, line 4: ulimit has no effect');
});

test('a crash on the syntax of bash is a violation', async () => {
  expect((await verdictWith('source ./made || exit 1')).outcome).toBe('violated');
});

const serves = '#!/bin/sh\nset -e\necho started\n';
const ofWindows = serves.replaceAll('\n', '\r\n');
const startedBy = (init: string): string => `ENTRYPOINT ["${init}", "--", "echo", "started"]`;
const withTool = {
  'package.json': '{ "dependencies": { "@shop/cli": "2" } }',
  'node_modules/@shop/cli/package.json': '{ "name": "@shop/cli", "bin": { "tool": "cli.js" } }',
  'node_modules/@shop/cli/cli.js': "#!/usr/bin/env node\nconsole.log('started');",
};
const runsEntry = 'ENTRYPOINT ["./entry.sh"]';

test('an image starts only if its Dockerfile gives it what it needs', async () => {
  const cases: readonly (readonly [base: string, instructions: string, script: string, result: RegExp])[] = [
    ['node:26', runsEntry, serves, has('fileModes') ? /no execute bit/ : /^started/],
    ['node:26', `RUN chmod +x entry.sh\n${runsEntry}`, serves, /^started/],
    ['node:26', `RUN chmod +x entry.sh\n${runsEntry}`, ofWindows, /CRLF line ends/],
    ['node:26', `RUN dos2unix entry.sh && chmod +x entry.sh\n${runsEntry}`, ofWindows, /^started/],
    ['node:26', 'CMD ["sh", "entry.sh"]', ofWindows, /^entry.sh, line 2: .*CRLF line ends/],
    ['node:26-alpine', `RUN chmod +x entry.sh\n${runsEntry}`, serves.replace('sh', 'bash'), /has no "bash"/],
    ['node:26-alpine', 'CMD command -v curl || echo without', '', /^without/],
    ['node:26', 'ENTRYPOINT ["tini", "--", "echo", "started"]', '', /has no "tini"/],
    ['node:26', 'CMD ["pnpm", "start"]', '', /has no "pnpm"/],
    ['node:26-bookworm', 'CMD set -o pipefail; echo started', '', /Illegal option -o pipefail \(sh is dash/],
    ['node:26', 'CMD set -o pipefail; echo started', '', /^started/],
    ['node:26-bookworm', 'RUN ln -sf /bin/bash /bin/sh\nCMD set -o pipefail; echo started', '', /^started/],
    ['node:26', 'ENTRYPOINT ["./docker-entrypoint.sh", "true"]', '', /is no file of the container/],
    ['node:26', 'ENTRYPOINT ["/opt/node", "-v"]', '', /has no \/opt\/node: write \/usr\/local\/bin\/node/],
    ['node:26', `RUN apt-get install tini\n${startedBy('/sbin/tini')}`, '', /write \/usr\/bin\/tini/],
    ['node:26-alpine', `RUN apk add tini=0.19.0-r3\n${startedBy('/sbin/tini')}`, '', /^started/],
    ['node:26', `ADD https://example.com/tini /tini\n${startedBy('/tini')}`, '', /^started/],
    ['node:26', `RUN ./prepare\n${startedBy('tini')}`, '', /only if a step .*\nstarted/],
    ['cgr.dev/chainguard/node', startedBy('dumb-init'), '', /^started/],
    ['node:26', `RUN chmod +x entry.sh\n${runsEntry}`, serves.replace('sh', 'ash'), /has no "ash"/],
    ['alpine:3.22', 'RUN apk add nodejs\nCMD node -v; npm start', '', /^v\d.*\n.*has no "npm"/],
    ['node:26', 'CMD PATH=/app/bin; echo started; node -v', '', /^started\n.*"node" is not in PATH/],
    ['node:26', 'CMD npx cross-env A=1 true', '', /add its package to dependencies/],
    ['node:26', 'RUN npx tool generate\nCMD tool', '', /"tool" is not in the PATH/],
    ['node:26', 'RUN npm install -g @shop/cli@2\nCMD tool', '', /^started/],
    ['node:26', 'CMD chmod 600 server.js; ./entry.sh', serves, /no execute bit/],
    ['node:26', 'CMD chmod +x entry.sh && [ -x entry.sh ] && ./entry.sh', serves, /^started/],
    ['node:26', 'CMD timeout -k 1 1 node server.js; echo $?', '', /^124/m],
    ['node:26', `CMD timeout -k 1 1 sh -c 'trap "" TERM; sleep 9'; echo $?`, '', /^137/],
  ];
  const images = Object.fromEntries(
    cases.map(([base, instructions, script], index) => [
      `case-${index}`,
      project(base, instructions, { 'entry.sh': script, ...withTool }),
    ]),
  );
  for (const folder of Object.values(images)) chmodSync(join(folder, 'entry.sh'), 0o644);
  await using cluster = await Cluster.start({ ...options, images });
  cluster.inspection.takeLeaks(() => {});
  for (const [index, name] of Object.keys(images).entries()) {
    await cluster.apply(service(name, {}, { restartPolicy: 'Never' }));
    const { status } = await cluster.waitFor(`pod/${name}`, (pod) => /Succeeded|Failed/.test(pod.status.phase));
    const text = (await cluster.podLog(`pod/${name}`)) + (status.containerStatuses[0].state.terminated.message ?? '');
    expect.soft(text, cases[index].slice(0, 2).join(' ')).toMatch(cases[index][3]);
  }
});
