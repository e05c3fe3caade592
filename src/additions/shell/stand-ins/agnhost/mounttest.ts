/**
 * `agnhost mounttest`: creates files and prints their properties. Models test/images/agnhost/mounttest. Tests depend on
 * the order of its output.
 */

import { tmpfsType } from '../../../node-pods/container/container-files.ts';
import type { AsyncCall } from '../async-tool.ts';
import { delay } from '../delay.ts';
import { command } from './command.ts';
import { bool, int, text } from './flags.ts';
import { quoted } from './go.ts';

const content = 'mount-tester new file\n';
const pauseMs = 2_000;
const newFiles = {
  'new-file-0644': 0o644,
  'new-file-0666': 0o666,
  'new-file-0660': 0o660,
  'new-file-0777': 0o777,
} as const;

export const mounttest = command({
  summary: 'Makes files and tells their type, mode, owner and content',
  flags: {
    'fs-type': text('', 'Path whose file system it tells'),
    'file-mode': text('', 'Path whose mode it tells'),
    'file-perm': text('', 'Path whose permissions it tells'),
    'file-owner': text('', 'Path whose owner it tells'),
    'new-file-0644': text('', 'Path of a file to make with this mode'),
    'new-file-0666': text('', 'Path of a file to make with this mode'),
    'new-file-0660': text('', 'Path of a file to make with this mode'),
    'new-file-0777': text('', 'Path of a file to make with this mode'),
    'file-content': text('', 'Path whose content it prints'),
    'file-content-in-loop': text('', 'Path whose content it prints again and again'),
    'retry-time': int(180, 'Seconds for which it does that'),
    'break-on-expected-content': bool(true, 'End that when the content is what it makes files of'),
  },
  async run(call, flags) {
    const { fs, stdout } = call;
    let code = 0;
    /** Runs one check for a path, if it was given, and prints the error if the check fails. */
    const look = async (path: string, failure: string, work: () => Promise<string>): Promise<void> => {
      if (path === '') return;
      const line = await work().catch((error: Error) => {
        code = 1;
        return `${failure}: ${error.message}\n`;
      });
      await stdout.write(line);
    };
    const read = (path: string): Promise<void> =>
      look(path, `error reading file content for ${quoted(path)}`, () => contentOf(call, path));
    const modeOf = async (path: string, isWhole: boolean): Promise<string> =>
      describeMode((await fs.stat(path)).mode, isWhole);

    const type = flags['fs-type'];
    await look(type, `error from statfs(${quoted(type)})`, async () => {
      const found = await fs.fileSystemType(type);
      return `mount type of ${quoted(type)}: ${found === tmpfsType ? 'tmpfs' : found}\n`;
    });
    for (const [name, mode] of Object.entries(newFiles)) {
      const path = flags[name as keyof typeof newFiles];
      await look(path, `error writing new file ${quoted(path)}`, async () => {
        await fs.writeFile(path, content);
        await fs.chmod(path, mode);
        return '';
      });
      await read(path);
    }
    const mode = flags['file-mode'];
    const perm = flags['file-perm'];
    const owner = flags['file-owner'];
    await look(
      mode,
      `error from Stat(${quoted(mode)})`,
      async () => `mode of file ${quoted(mode)}: ${await modeOf(mode, true)}\n`,
    );
    await look(
      perm,
      `error from Stat(${quoted(perm)})`,
      async () => `perms of file ${quoted(perm)}: ${await modeOf(perm, false)}\n`,
    );
    await look(owner, `error from stat(${quoted(owner)})`, async () => {
      await fs.stat(owner);
      // All files in a container of this runtime belong to root.
      return `owner UID of ${quoted(owner)}: 0\nowner GID of ${quoted(owner)}: 0\n`;
    });
    await read(flags['file-content']);
    const isRead = await readInLoop(
      call,
      flags['file-content-in-loop'],
      flags['retry-time'],
      flags['break-on-expected-content'],
    );
    return isRead ? code : 1;
  },
});

async function contentOf({ fs }: AsyncCall, path: string): Promise<string> {
  return `content of file ${quoted(path)}: ${await fs.readText(path)}\n`;
}

/** Returns whether the file could be read at the end. */
async function readInLoop(call: AsyncCall, path: string, seconds: number, endsWhenExpected: boolean): Promise<boolean> {
  if (path === '') return true;
  const endMs = performance.now() + seconds * 1_000;
  let isRead = true;
  while (performance.now() < endMs) {
    const line = await contentOf(call, path).catch((error: Error) => error);
    isRead = typeof line === 'string';
    await call.stdout.write(
      typeof line === 'string' ? line : `Error reading file ${path}: ${line.message}, retrying\n`,
    );
    if (endsWhenExpected && line === `content of file ${quoted(path)}: ${content}\n`) return true;
    if (endsWhenExpected && isRead) await call.stdout.write(`Unexpected content. Expected: ${content}. Retrying\n`);
    await delay(pauseMs, { signal: call.over });
  }
  return isRead;
}

const typeMask = 0o170_000;
const folderType = 0o040_000;

/** Formats a mode like os.FileMode in Go: `-rw-r--r--`, `drwxrwxrwx`, `dtrwxrwxrwx`. */
function describeMode(mode: number, isWhole: boolean): string {
  const marks = [
    [(mode & typeMask) === folderType, 'd'],
    [(mode & 0o4000) !== 0, 'u'],
    [(mode & 0o2000) !== 0, 'g'],
    [(mode & 0o1000) !== 0, 't'],
  ] as const;
  const type = isWhole ? marks.map(([isSet, letter]) => (isSet ? letter : '')).join('') : '';
  const permissions = [...'rwxrwxrwx'].map((letter, at) => ((mode & (0o400 >> at)) === 0 ? '-' : letter));
  return `${type || '-'}${permissions.join('')}`;
}
