/** The program that is started for an image with unpacked files. */

import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { startOfImage, withImageVolumes } from '../../../../src/additions/containers/programs/image-launch.ts';
import { ContainerPath } from '../../../../src/platform/system/container-path.ts';
import { has } from '../../../support/needs.ts';

test('a relative working directory is resolved against the image', () => {
  const root = mkdtempSync(join(tmpdir(), 'threemaster-launch-'));
  mkdirSync(join(root, 'app'));
  writeFileSync(join(root, 'app/main.mjs'), '');
  const config = { entrypoint: ['node', 'main.mjs'], command: [], env: [], workingDirectory: 'app', diffIds: [] };
  const asked = { isExec: false, command: [], args: [], workingDirectory: 'app', path: '' };
  expect(startOfImage(root, config, asked).start).toEqual({
    type: 'module',
    url: pathToFileURL(join(root, 'app/main.mjs')).href,
  });
  rmSync(root, { recursive: true });
});

test.runIf(has('symbolicLinks'))(
  'the volumes of an image are folders of the root that can be written, except where the pod mounts something',
  () => {
    const root = mkdtempSync(join(tmpdir(), 'threemaster-volumes-'));
    onTestFinished(() => rmSync(root, { recursive: true }));
    mkdirSync(join(root, 'run'));
    mkdirSync(join(root, 'var'));
    symlinkSync('../run', join(root, 'var/run'));
    const Volumes = { '/data': {}, '/var/run/app': {}, '/own/deep': {} };
    const config = {
      entrypoint: [],
      command: [],
      env: [],
      workingDirectory: '',
      diffIds: [],
      description: { Volumes },
    };
    const own = { containerPath: ContainerPath.of('/own'), source: '/elsewhere', isReadOnly: true, isInMemory: false };
    const paths = withImageVolumes(root, config, [own]).map(({ containerPath, isReadOnly }) => [
      containerPath.text,
      isReadOnly,
    ]);
    expect(paths).toEqual([
      ['/own', true],
      ['/data', false],
      ['/run/app', false],
    ]);
    expect(existsSync(join(root, 'run/app'))).toBe(true);
  },
);
