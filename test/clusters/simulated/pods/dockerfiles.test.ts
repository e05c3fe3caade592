/** A test is not OK if its Dockerfile keeps a container from starting, or does what a container here cannot have. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { docker } from '../../../support/cases/dockerfile-cases.ts';
import { deploy, server, service } from './services.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } } as const;
const start = 'CMD ["node", "server.js"]';
const nonRoot = { securityContext: { runAsNonRoot: true } };

function testOf(Dockerfile: string, { code = '', mapped = '', container = {} } = {}) {
  const folder = temporaryProject({
    Dockerfile,
    'package.json': '{}',
    'server.js': `${code}\n${server()}`,
    'a.json': '',
  });
  return {
    ...options,
    images: { web: join(folder, mapped) },
    seconds: 1,
    setup: (cluster: Cluster) => deploy(cluster, 'web', container),
    workloads: [{ run: () => fetch('http://web'), rate: 5 }],
  };
}

test.each([
  ['', 'will run as root'],
  ['USER 0:1000', 'will run as root'],
  ['USER node', 'has non-numeric user (node), cannot verify user is non-root'],
])('under runAsNonRoot, the kubelet refuses an image with %j', async (line, reason) => {
  await using cluster = await Cluster.start({ ...options, images: testOf(docker(line, start)).images });
  await cluster.apply(service('web', nonRoot));
  const { status } = await cluster.waitFor(
    'pod/web',
    (pod) => pod.status.containerStatuses?.[0].state.waiting?.message,
  );
  expect(status.containerStatuses[0].state.waiting).toEqual({
    reason: 'CreateContainerConfigError',
    message: expect.stringContaining(`container has runAsNonRoot and image ${reason} (pod: "web_default(`),
  });
});

test('the list of obstacles says what runAsNonRoot needs', async () => {
  await expect(stress(testOf(docker('USER node', start), { container: nonRoot }))).rejects.toThrow(
    /1 obstacle.*set runAsUser/s,
  );
  expect((await stress(testOf(docker('USER 1000', start), { container: nonRoot }))).outcome).toBe('ok');
});

const write = "process.getBuiltinModule('fs').writeFileSync('a', '');";

test.each([
  [
    docker('RUN sed -i s/a/b/ a.json', start),
    '',
    'line 4: RUN is not executed, so the container lacks this change of /app/a.json',
  ],
  [
    docker('RUN cp a.json b.json', start),
    '',
    'line 4: RUN is not executed, so the container lacks this change of /app/b.json',
  ],
  [docker('ADD https://example.com/list.txt .', start), '', 'line 4: the container lacks the files of https://'],
  [docker('COPY --from=acme/assets /public public', start), '', 'line 4: the container lacks the files of /public'],
  [docker(start).replace('node:24', 'acme/base'), '', 'line 1: the base image acme/base is not known'],
  [docker('RUN ./prepare', 'USER node', start), write, 'line 4: the container may change /app/a only if this step'],
])('%j is unknown until its line is accepted', async (text, code, reason) => {
  const own = testOf(text, { code });
  const verdict = await stress(own);
  expect(verdict).toMatchObject({ outcome: 'unknown', text: expect.stringContaining(reason) });
  const [, name = ''] = /['"]([^'"]*Dockerfile:\d)['"]/.exec(verdict.text) ?? [];
  expect((await stress({ ...own, accept: [name] })).outcome).toBe('ok');
});

test('usual steps, and unknown ones on which nothing depends, leave a test OK', async () => {
  const text = docker(
    'ADD https://example.com/tini /tini',
    'COPY --from=busybox /bin/wget /usr/bin/',
    'RUN --mount=type=secret,id=npm ./prepare && npm ci && sed -i s/a/b/ /etc/apt/sources.list && chmod +x /tini',
    'HEALTHCHECK CMD wget localhost',
    'USER node',
    start,
  );
  expect((await stress(testOf(text))).outcome).toBe('ok');
});

test.each(['CMD node server.js', `USER node\n${start}`])(
  'a module whose Dockerfile has %j is unknown until that is accepted',
  async (lines) => {
    const own = testOf(docker(lines), { mapped: 'server.js' });
    expect((await stress(own)).outcome).toBe('unknown');
    expect((await stress({ ...own, accept: ['the image web runs as a module'] })).outcome).toBe('ok');
  },
);
