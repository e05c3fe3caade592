/** A test is not OK if its Dockerfile keeps a container from starting, or does what a container here cannot have. */
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { docker } from '../../../support/cases/dockerfile-cases.ts';
import { deploy, server, service } from './services.ts';

const options = { masters: 1, nodes: 1, runtime: 'worker', simulated: { seed: 1 } } as const;
const start = 'CMD ["node", "server.js"]';
const nonRoot = { securityContext: { runAsNonRoot: true } };

function testOf(Dockerfile: string, { code = '', mapped = '', container = {}, files = {} } = {}) {
  const folder = temporaryProject({
    ...(Dockerfile !== '' && { Dockerfile }),
    'package.json': '{}',
    'server.js': `${code}\n${server()}`,
    'a.json': '',
    ...files,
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
  [docker(start).replace('node:26', 'acme/base'), '', 'line 1: the base image acme/base is not known'],
  [docker('RUN chown $(cat who) .', 'USER node', start), write, 'line 4: the container may change /app/a only if'],
  [docker('RUN ./prepare', start), '', 'line 4: RUN is not executed, and what this command does to /app/server.js'],
  [docker('RUN [ -f a ] && rm *.js || true', start), '', 'line 4: RUN is not executed, and what this command does'],
  [docker('RUN date > stamp.txt', start), '// stamp.txt', 'line 4: RUN is not executed, so the container lacks'],
  [docker('COPY b.json .', start), '', 'line 4: the build fails, because its context lacks b.json'],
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
    'COPY . absent*.json ./',
    'RUN npm run build && cp -r assets dist/public/ && date > stamp.txt && find . -name "*.map" -delete',
    'RUN rm -rf "$(yarn cache dir)" && node_modules/.bin/ng build',
    'HEALTHCHECK CMD wget localhost',
    'USER node',
    start,
  );
  expect((await stress(testOf(text, { code: '// assets' }))).outcome).toBe('ok');
});

test.each(['CMD node server.js', `USER node\n${start}`])(
  'a module whose Dockerfile has %j is unknown until that is accepted',
  async (lines) => {
    const own = testOf(docker(lines), { mapped: 'server.js' });
    expect((await stress(own)).outcome).toBe('unknown');
    expect((await stress({ ...own, accept: ['the image web runs as a module'] })).outcome).toBe('ok');
  },
);

const withPackages = {
  'package.json': '{ "dependencies": { "a": "1" }, "devDependencies": { "b": "1" } }',
  'node_modules/a/index.js': '',
  'node_modules/b/index.js': '',
  '.dockerignore': 'node_modules',
};
const mapped = 'server.js';

test.each([
  ['unable to find user web', docker('USER web', start), {}],
  ['line 4: EVN is no instruction', docker('EVN A=1', start), {}],
  ['its command', docker('CMD ["node", "other.js"]'), { mapped: 'src/a.js', files: { 'src/a.js': server() } }],
  ['its command', docker('CMD ["node", "dist/server.js"]'), {}],
  ['not all of the installed packages', docker('RUN npm ci --omit=dev', start), { files: withPackages }],
  ['(no lib)', docker('RUN rm -r lib', start), { files: { 'lib/a.js': '' } }],
  ['the step at', docker('RUN ./prepare', start), {}],
  ['will run as root', docker(start), { container: nonRoot }],
  ['a newer Node.js than 16', docker(start).replace('26', '16'), {}],
  ['docker/web.Dockerfile', '', { files: { 'docker/web.Dockerfile': docker('CMD npm start') } }],
])('a module is unknown with %j', async (reason, text, more) => {
  const verdict = await stress(testOf(text, { mapped, ...more }));
  expect(verdict).toMatchObject({ outcome: 'unknown', text: expect.stringContaining(reason) });
});

test('a module is OK if its Dockerfile builds it, or belongs to another image', async () => {
  const built = docker('RUN npm run build', 'CMD ["node", "dist/server.js"]');
  expect((await stress(testOf(built, { mapped }))).text).toMatch(/^OK/);
  const own = testOf(docker('CMD node shop.js'), { mapped, files: { 'shop.js': server() } });
  const images = { shop: dirname(own.images.web), ...own.images };
  const setup = (cluster: Cluster) => deploy(cluster, 'shop').then(() => own.setup(cluster));
  expect((await stress({ ...own, images, setup })).text).toMatch(/^OK/);
});

test.each([
  [docker('USER node', 'RUN npm ci', start), /line 5: the build fails with EACCES.*\/app\/node_modules/],
  [docker(start).replace('node:26', 'alpine:3.23'), /the base image has no "node"/],
  [docker('USER node', start).replace('/app', '/root/app'), /the user 1000 cannot read \/root:/],
  [docker('RUN chmod 600 *.js', 'USER node', start), /cannot read \/app\/server.js/],
  [docker('RUN rm server.js && npm ci', start), /cannot find module 'server.js'/],
])('%j is an obstacle', async (text, message) => {
  await expect(stress(testOf(text, { files: withPackages }))).rejects.toThrow(message);
});

test.each([
  docker('RUN chown node .', 'USER node', 'RUN npm ci', start),
  docker('USER node', 'RUN npm install -g pnpm', start),
  docker('RUN apk add npm', start).replace('node:26', 'alpine'),
  docker('RUN chmod 755 /root', 'USER node', start).replace('/app', '/root/app'),
  docker('RUN rm server.js && cd client && npm run build', start),
])('%j starts', async (text) => {
  expect((await stress(testOf(text, { files: withPackages }))).outcome).toBe('ok');
});

test.each([
  ['debian:13', 'RUN curl https://deb.nodesource.com/setup_16.x | bash - && apt-get install nodejs', 16],
  ['debian:13', 'ARG V=14\nRUN echo "deb https://deb.nodesource.com/node_$V.x" > /etc/a && apt install nodejs', 14],
  ['debian:13', 'COPY --from=node:16 /usr/local /usr/local', 16],
  ['debian:bookworm', 'RUN apt-get install nodejs', 18],
])('%s with %j has Node.js %i', async (base, lines, major) => {
  const own = testOf(`FROM ${base}\n${lines}\nWORKDIR /app\nCOPY . .\n${start}`);
  expect((await stress(own)).text).toContain(`a newer Node.js than ${major}`);
});

test('a test is not OK if a shell starts a module that its user cannot read', async () => {
  const verdict = await stress(testOf(docker('COPY --chmod=600 server.js .', 'USER node', 'CMD node server.js; true')));
  expect(verdict).toMatchObject({ outcome: 'unknown', text: expect.stringContaining('cannot read /app/server.js') });
});
