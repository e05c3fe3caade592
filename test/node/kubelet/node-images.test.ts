/** The images in the status of a Node: the largest ones, in a stable order, and limited in number. */
import { expect, test } from 'vitest';
import { ProgramImages } from '../../../src/additions/containers/runtime/program-images.ts';
import type { RuntimeImage } from '../../../src/kubernetes/protocol/runtime.ts';
import { SimulatedImages } from '../../../src/node/containers/fake/images.ts';
import { PortCalls } from '../../../src/node/containers/port-calls.ts';
import { reportedImages } from '../../../src/node/kubelet/node/node-images.ts';

const image = (id: string, sizeBytes: number, names: readonly string[] = [`${id}:latest`]): RuntimeImage => ({
  id,
  names,
  sizeBytes,
});

test('images are sorted by descending size, then by descending ID', () => {
  const images = [image('a', 5), image('b', 9), image('c', 5)];
  const reported = reportedImages(images);
  expect(reported.map(({ names }) => names)).toEqual([['b:latest'], ['c:latest'], ['a:latest']]);
  expect(reportedImages(images.toReversed())).toEqual(reported);
});

test('there are at most fifty images, with five names each', () => {
  const many = Array.from({ length: 60 }, (_, index) => image(`i${index}`, index));
  expect(reportedImages(many).map(({ sizeBytes }) => sizeBytes)).toEqual(
    Array.from({ length: 50 }, (_, index) => 59 - index),
  );
  const names = Array.from({ length: 8 }, (_, index) => `app:v${index}`);
  expect(reportedImages([image('a', 1, names)])).toEqual([{ names: names.slice(0, 5), sizeBytes: 1 }]);
});

test('a name that is too long is left out, and so is an image without another name', () => {
  const long = `${'x'.repeat(2_000)}:v1`;
  expect(reportedImages([image('a', 1, [long, 'short:v1']), image('b', 2, [long])])).toEqual([
    { names: ['short:v1'], sizeBytes: 1 },
  ]);
});

test('a simulated image has a name with a tag, and its size is a whole number', () => {
  let last = 0;
  const images = new SimulatedImages(() => `${(last += 1)}`);
  expect(images.idOf('web')).toBe(null);
  images.add('web', 10);
  images.add('app:v1', -3.5);
  images.add('registry.test:5000/app@sha256:00', 1e300);
  expect(images.idOf('web:latest')).toBe('sha256:1');
  expect(images.add('web:latest', 12.7).id).toBe('sha256:1');
  expect(images.all()).toEqual([
    { id: 'sha256:1', names: ['web:latest'], sizeBytes: 12 },
    { id: 'sha256:2', names: ['app:v1'], sizeBytes: 0 },
    { id: 'sha256:3', names: ['registry.test:5000/app@sha256:00'], sizeBytes: Number.MAX_SAFE_INTEGER },
  ]);
});

test('for real programs only images from a registry are listed, with their digests and current tags', () => {
  const calls = new PortCalls();
  const images = new ProgramImages(calls);
  const pull = (type: 'worker' | 'process', name: string, imageId: string, sizeBytes: number): void => {
    const effect = images.pull(type, { image: name }, () => {});
    const { id } = (effect as unknown as { command: { id: number } }).command;
    calls.complete({ type: 'image', id, imageId, sizeBytes, note: '' });
  };
  pull('worker', 'threemaster/web', '', 0);
  pull('worker', 'file:///modules/shop.js', '', 700);
  pull('process', 'anything', '', 0);
  expect(images.held()).toEqual([]);
  pull('worker', 'localhost:5000/shop', 'localhost:5000/shop@sha256:aa', 500);
  pull('worker', 'localhost:5000/shop:v1', 'localhost:5000/shop@sha256:aa', 500);
  pull('worker', 'localhost:5000/shop@sha256:aa', 'localhost:5000/shop@sha256:aa', 500);
  const tagged = ['localhost:5000/shop@sha256:aa', 'localhost:5000/shop:latest', 'localhost:5000/shop:v1'];
  expect(images.held()).toEqual([{ id: 'localhost:5000/shop@sha256:aa', names: tagged, sizeBytes: 500 }]);
  pull('worker', 'localhost:5000/shop', 'localhost:5000/shop@sha256:bb', 600);
  expect(images.held().map(({ names }) => names)).toEqual([
    ['localhost:5000/shop@sha256:aa', 'localhost:5000/shop:v1'],
    ['localhost:5000/shop@sha256:bb', 'localhost:5000/shop:latest'],
  ]);
});
