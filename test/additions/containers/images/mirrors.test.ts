/** Mirrors of registries: which names an image has there, and when its own registry is asked. */
import { expect, test } from 'vitest';
import { pullFromSources } from '../../../../src/additions/containers/images/image-sources.ts';
import type { PullOutcome } from '../../../../src/additions/containers/images/pull-flow.ts';
import { configBytes, manifestBytes, pushImage } from '../../../../src/additions/containers/images/push-flow.ts';
import { utf8 } from '../../../../src/base/bytes.ts';
import { mirrorProblem, namesInMirror } from '../../../../src/node/images/mirrors.ts';
import { type ImageReference, imageIdOf, parseReference } from '../../../../src/node/images/reference.ts';
import { digestOf, MemoryRegistry } from '../../../node/images/memory-registry.ts';

const named = (text: string): ImageReference => parseReference(text) as ImageReference;
const digest = digestOf(utf8('a'));

test.each([
  ['docker.io/nginx', ['127.0.0.1:5000/library/nginx:latest', '127.0.0.1:5000/nginx:latest']],
  ['index.docker.io/me/shop:v1', ['127.0.0.1:5000/me/shop:v1']],
  [`ghcr.io/me/shop@${digest}`, [`proxy.example/ghcr/me/shop@${digest}`]],
  ['quay.io/me/shop:v1', []],
])('%s has these names in the mirror: %j', (image, names) => {
  const mirrors = { 'docker.io': '127.0.0.1:5000', 'ghcr.io': 'proxy.example/ghcr' };
  expect(namesInMirror(named(image), mirrors)).toEqual(names.map(named));
});

test.each([
  [{ 'docker.io': '127.0.0.1:5000', '10.0.0.1:5000': 'localhost/a' }, null],
  [{ docker: '127.0.0.1:5000' }, '"docker" must be a registry'],
  [{ 'docker.io': 'http://127.0.0.1:5000' }, 'must be a registry without https://'],
  [{ 'docker.io': 5000 as never }, 'must be a registry without https://'],
])('mirrors %j: %s', (mirrors, problem) => {
  expect(mirrorProblem(mirrors)).toEqual(problem === null ? null : expect.stringContaining(problem));
});

test('the own registry is asked if the mirrors do not have the image, and alone gets its password', () => {
  const config = configBytes({ entrypoint: [], command: [], env: [], workingDirectory: '', diffIds: [] });
  const image = { config: { digest: digestOf(config), bytes: config }, layers: [] };
  const own = named('own.example/shop:v1');
  const mirror = named('127.0.0.1:5000/shop:v1');
  const alice = { username: 'alice', password: 'a' };
  const registries = new Map([
    ['own.example', new MemoryRegistry({ users: { alice: 'a' } })],
    ['127.0.0.1:5000', new MemoryRegistry()],
  ]);
  const asked: string[] = [];
  const push = (reference: ImageReference): void => {
    const flow = pushImage(reference, image, [alice]);
    let next = flow.next();
    while (next.done !== true)
      next = flow.next(registries.get(reference.registry)?.answer(next.value.request) as never);
  };
  const pull = (): PullOutcome => {
    asked.length = 0;
    const flow = pullFromSources(
      { reference: own, credentials: [alice] },
      [{ reference: mirror, credentials: [] }],
      null,
    );
    let next = flow.next();
    while (next.done !== true) {
      const { request } = next.value;
      const host = /\/\/([^/]+)/.exec(request.url)?.[1] ?? '';
      asked.push(`${host}${request.headers['authorization'] === undefined ? '' : ' with password'}`);
      next = flow.next(registries.get(host)?.answer(request) as never);
    }
    return next.value;
  };
  const imageId = imageIdOf(own, digestOf(manifestBytes(image)));

  expect(pull()).toMatchObject({ type: 'failed', message: expect.stringMatching(/^own.*its mirror failed, too: 127/) });
  push(own);
  expect(pull()).toMatchObject({ type: 'pulled', imageId });
  expect(asked.slice(0, 3)).toEqual(['127.0.0.1:5000', 'own.example', 'own.example with password']);
  push(mirror);
  expect(pull()).toMatchObject({ type: 'pulled', imageId });
  expect([...new Set(asked)]).toEqual(['127.0.0.1:5000']);
});
