/**
 * Adds a cluster to the user's own kubeconfig file, which may contain other clusters, and removes it again. Like
 * kubectl, it writes UTF-8, whatever the encoding of the file was.
 */

import { access, chmod, chown, constants, mkdir, readlink, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { kubeconfigFileName } from '../../base/data-layout.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { yamlErrorText } from '../../cluster/options/yaml-error-text.ts';
import { YamlError } from '../../kubernetes/api/yaml/read-document.ts';
import {
  formatKubeconfig,
  type Kubeconfig,
  type KubeconfigEntries,
  mergeKubeconfig,
  removeFromKubeconfig,
} from '../../kubernetes/http/kubeconfig.ts';
import { dataFileProblem } from '../io/files/output-file.ts';
import { draftPath } from '../io/files/spare-paths.ts';
import { readTextFile, type TextFileError } from '../io/files/text-file.ts';
import { replaceFile } from '../system/files.ts';
import { withLock } from './kubeconfig-lock.ts';

/**
 * The error codes if a file can be written, but not replaced: in a folder that is read-only, with another owner, or
 * mounted into a container.
 */
const unreplaceable: ReadonlySet<string> = new Set(['EACCES', 'EBUSY', 'EPERM', 'EROFS', 'EXDEV']);
/** As many symbolic links as Linux follows. */
const linksMax = 40;

/**
 * Creates the folder of the file. Throws ClusterOptionsError if a cluster could not be added to the file. Call this
 * before the cluster starts.
 */
export async function checkFile(path: string): Promise<void> {
  // Adding an entry does no harm to the kubeconfig of a data directory.
  const problem = basename(path) === kubeconfigFileName ? null : dataFileProblem(path);
  if (problem !== null) throw new ClusterOptionsError(problem);
  const file = await open(path);
  const target = await targetOf(path);
  const folder = dirname(target);
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await access(file === null ? folder : target, constants.W_OK);
  } catch (error) {
    throw new ClusterOptionsError(`${path} cannot be written: ${(error as Error).message}`);
  }
  await change(path, (locked) => {
    const none = { clusters: [], users: [], contexts: [] };
    if (locked !== null) edited(path, locked, (given) => removeFromKubeconfig(given, none));
    return null;
  });
}

/**
 * Adds the cluster to the file and makes it the current context. Throws ClusterOptionsError if the file is not a
 * kubeconfig.
 */
export async function addToFile(path: string, config: Kubeconfig): Promise<void> {
  // The start may have made a data directory around the file since it was checked.
  await checkFile(path);
  await change(path, (text) =>
    text === null ? formatKubeconfig(config) : edited(path, text, (given) => mergeKubeconfig(given, config)),
  );
}

/** Removes the cluster from the file, if the file contains it. */
export function removeFromFile(path: string, entries: KubeconfigEntries): Promise<void> {
  return change(path, (text) => {
    if (text === null) return null;
    const without = edited(path, text, (given) => removeFromKubeconfig(given, entries));
    return without === text ? null : without;
  });
}

/**
 * Reads and replaces the file under its lock. `edit` returns null to leave it as it is. A symbolic link is locked under
 * its own name, which is what kubectl locks, and under that of its target, which other links lead to.
 */
async function change(path: string, edit: (text: string | null) => string | null): Promise<void> {
  const target = await targetOf(path);
  const write = async (): Promise<void> => {
    const content = edit(await open(path));
    if (content === null) return;
    await replace(target, content).catch(({ message }: Error) => {
      throw new ClusterOptionsError(`${path} cannot be written: ${message}`);
    });
  };
  await withLock(path, target === resolve(path) ? write : () => withLock(target, write));
}

function edited(path: string, text: string, edit: (text: string) => string): string {
  try {
    return edit(text);
  } catch (error) {
    const reason = error instanceof YamlError ? yamlErrorText(error, text) : (error as Error).message;
    throw new ClusterOptionsError(`${path} cannot be changed: ${reason}`);
  }
}

/** Resolves with null if there is no file. */
function open(path: string): Promise<string | null> {
  return readTextFile(path).catch(({ code, message }: TextFileError) => {
    if (code === 'ENOENT') return null;
    throw new ClusterOptionsError(message);
  });
}

/** Replaces a file that is no symbolic link atomically. Keeps its mode and owner. */
async function replace(target: string, content: string): Promise<void> {
  const before = await stat(target).catch(() => null);
  const draft = draftPath(target);
  try {
    await writeFile(draft, content, { mode: 0o600 });
    if (before !== null) {
      await chown(draft, before.uid, before.gid);
      await chmod(draft, before.mode & 0o7777);
    }
    await replaceFile(draft, target);
  } catch (error) {
    if (before === null || !unreplaceable.has((error as NodeJS.ErrnoException).code ?? '')) throw error;
    await writeFile(target, content);
  } finally {
    await rm(draft, { force: true }).catch(() => {});
  }
}

/** Resolves with the path to which symbolic links lead, also if there is no file yet. */
async function targetOf(path: string): Promise<string> {
  let target = resolve(path);
  for (let links = 0; links < linksMax; links += 1) {
    const next = await readlink(target).catch(() => null);
    if (next === null) return target;
    target = resolve(dirname(target), next);
  }
  throw new ClusterOptionsError(`${path} cannot be written: its symbolic links lead nowhere`);
}
