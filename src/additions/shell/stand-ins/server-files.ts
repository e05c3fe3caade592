/**
 * Gives a real server, such as PostgreSQL, the synchronous `node:fs` functions with the paths of its container. Each
 * path is translated to the machine and confined to the container's root folder and mounts. Read-only mounts give
 * EROFS.
 */
import fs from 'node:fs';
import type { ContainerPaths } from '../../node-pods/container/container-paths.ts';
import { descriptorCalls, readingCalls, type ToolFiles, writingCalls } from '../../node-pods/servers/server.ts';

const changingFlags = fs.constants.O_WRONLY | fs.constants.O_RDWR | fs.constants.O_CREAT | fs.constants.O_TRUNC;

export function toolFilesOf(paths: ContainerPaths): ToolFiles {
  const hostPath = (path: unknown, isWrite: boolean, followsLink = true): string => {
    const { host, isReadOnly } = paths.find('/', String(path), followsLink);
    if (!isWrite || !isReadOnly) return host;
    throw Object.assign(new Error(`EROFS: read-only file system, '${path}'`), { code: 'EROFS' });
  };
  const withPath = (name: keyof ToolFiles, isWrite: boolean): readonly [string, unknown] => [
    name,
    (path: string, ...rest: readonly unknown[]) => Reflect.apply(fs[name], fs, [hostPath(path, isWrite), ...rest]),
  ];
  const calls = Object.fromEntries([
    ...descriptorCalls.map((name) => [name, fs[name]]),
    ...readingCalls.map((name) => withPath(name, false)),
    ...writingCalls.map((name) => withPath(name, true)),
  ]) as ToolFiles;
  return {
    ...calls,
    openSync(path, flags, mode) {
      const isWrite = typeof flags === 'number' ? (flags & changingFlags) !== 0 : flags !== 'r';
      return fs.openSync(hostPath(path, isWrite), flags, mode);
    },
    unlinkSync: (path) => fs.unlinkSync(hostPath(path, true, false)),
    linkSync: (from, to) => fs.linkSync(hostPath(from, true, false), hostPath(to, true, false)),
    renameSync: (from, to) => fs.renameSync(hostPath(from, true, false), hostPath(to, true, false)),
  };
}
