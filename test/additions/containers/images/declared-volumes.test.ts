/** The volumes of an image, beside those of a pod. */
import { expect, test } from 'vitest';
import { declaredVolumes } from '../../../../src/additions/containers/images/declared-volumes.ts';
import { imageVolumesMax } from '../../../../src/additions/containers/images/limits.ts';

function volumes(paths: readonly string[], mounts: readonly string[] = []): readonly string[] {
  const description = { Volumes: Object.fromEntries(paths.map((path) => [path, {}])) };
  const config = { entrypoint: [], command: [], env: [], workingDirectory: '', diffIds: [], description };
  return declaredVolumes(
    config,
    mounts.map((containerPath) => ({ containerPath })),
  );
}

test('each path is one volume, unless the pod mounts something there', () => {
  expect(volumes(['/data', 'data/', '/var/../lib', '/', '/own'], ['/own'])).toEqual(['/data', '/lib']);
});

test('the number of declared volumes is limited', () => {
  const paths = Array.from({ length: imageVolumesMax + 1 }, (_, index) => `/${index}`);
  expect(() => volumes(paths)).toThrow(`declares ${imageVolumesMax + 1} volumes, more than ${imageVolumesMax}`);
  expect(volumes(paths.slice(1))).toHaveLength(imageVolumesMax);
});
