/**
 * Resolves `env[].valueFrom.fileKeyRef`: before the kubelet creates a container, it reads the referenced env files from
 * the pod's volumes through the container runtime, and looks up the variables in them.
 */
import type { Container, FileKeySelector } from '../../../kubernetes/kinds/pod/types.ts';
import type { SyncPass } from '../context/sync-pass.ts';
import { valueInEnvFile } from './env-file.ts';

type File =
  | { readonly type: 'text'; readonly text: string }
  | { readonly type: 'failed'; readonly message: string }
  /** The containers are fake, so nobody has written the file. */
  | { readonly type: 'simulated' };

/** The files by volume and path. */
export type EnvFiles = ReadonlyMap<string, File>;

/** `value` undefined: the variable is left out. */
export type FileValue =
  | { readonly type: 'value'; readonly value: string | undefined }
  | { readonly type: 'missing'; readonly message: string };

export function fileKeysOf({ env = [] }: Container): readonly FileKeySelector[] {
  return env.flatMap(({ valueFrom }) => valueFrom?.fileKeyRef ?? []);
}

/** Calls `onRead` with all files that the container needs, or with null if the runtime does not respond. */
export function readEnvFiles(
  { spec, sandboxId }: { readonly spec: Container; readonly sandboxId: string },
  pass: SyncPass,
  onRead: (files: EnvFiles | null, pass: SyncPass) => void,
): void {
  const wanted = new Map(fileKeysOf(spec).map((selector) => [nameOf(selector), selector]));
  const files = new Map<string, File>();
  const readNext = (now: SyncPass): void => {
    const next = [...wanted].find(([name]) => !files.has(name));
    if (next === undefined) return onRead(files, now);
    const [name, { volumeName: volume, path }] = next;
    return now.call('readVolumeFile', { sandboxId, volume, path }, (reply, later) => {
      if (reply.type === 'unreachable') return onRead(null, later);
      if (reply.type === 'done') files.set(name, { type: 'text', text: reply.text });
      else if (reply.code === 'unsupported') files.set(name, { type: 'simulated' });
      else files.set(name, { type: 'failed', message: reply.message });
      return readNext(later);
    });
  };
  readNext(pass);
}

export function valueInFiles(selector: FileKeySelector, files: EnvFiles): FileValue {
  const { volumeName, path, key, optional } = selector;
  const file = files.get(nameOf(selector));
  if (file === undefined || file.type === 'simulated') return { type: 'value', value: undefined };
  const found = file.type === 'failed' ? file : valueInEnvFile(file.text, key);
  if (found.type !== 'value') return { type: 'missing', message: `couldn't parse env file: ${found.message}` };
  if (found.value !== null || optional === true) return { type: 'value', value: found.value ?? undefined };
  const message = `environment variable key "${key}" not found in file "${path}" of volume "${volumeName}"`;
  return { type: 'missing', message };
}

function nameOf({ volumeName, path }: FileKeySelector): string {
  return `${volumeName}/${path}`;
}
