/** Images of folders, and programs that run under file-faults.cjs to produce them. */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Random } from '../../../../src/base/random.ts';
import type { Outcome } from '../../../support/command.ts';

/** The files of a folder by relative path, parents first. Contents are in Latin-1, and folders have null. */
export type Image = readonly (readonly [string, string | null])[];

export interface FileOperation {
  /** The call and the file, such as `rename cluster.json`. */
  readonly operation: string;
  readonly needsSpace: boolean;
  /** The folder right before the operation. */
  readonly image: Image;
}

/** The arguments of `node`, and the folder whose files are watched. */
export interface Program {
  readonly words: readonly string[];
  readonly folder: string;
}

const sweep = process.env['FILE_FAULTS_SWEEP'] ?? '';
if (!/^(full|\d*)$/.test(sweep)) throw new Error(`expected FILE_FAULTS_SWEEP to be full or a seed, but got ${sweep}`);

/** Without this, states that differ only in details count as one, and a full disk is tried at a sample of operations. */
export const isSweep = sweep !== '';

/** Returns `count` random checks if the sweep has a seed, and otherwise all. */
export function sampleOf<Check>(checks: readonly Check[], count: number): readonly Check[] {
  return /^\d+$/.test(sweep) ? new Random(Number(sweep), 'sweep').shuffle(checks).slice(0, count) : checks;
}

const tree = { recursive: true, force: true };
const preload = fileURLToPath(new URL('file-faults.cjs', import.meta.url));
export const clusterCall = fileURLToPath(new URL('cluster-call.mjs', import.meta.url));

export function readImage(folder: string): Image {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((name) => name.replaceAll('\\', '/'))
    .sort()
    .map((name) => {
      if (statSync(join(folder, name)).isDirectory()) return [name, null];
      const isBlank = ['reserve', 'lock.held'].includes(basename(name));
      return [name, isBlank ? '' : readFileSync(join(folder, name), 'latin1')];
    });
}

/** Replaces the content of a folder. The folder keeps its inode, so a data directory does not count as a copy. */
export function writeImage(folder: string, image: Image): void {
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) rmSync(join(folder, name), tree);
  for (const [name, content] of image) {
    if (content === null) mkdirSync(join(folder, name));
    else writeFileSync(join(folder, name), content, 'latin1');
  }
}

export function without(image: Image, ...names: readonly string[]): Image {
  return image.filter(([path]) => !names.some((name) => `${path}/`.startsWith(`${name}/`)));
}

/** Returns a string that is equal for images that need only one check. */
export function stateOf(image: Image): string {
  const kept = image.filter(([name]) => !name.startsWith('lock.')).toSorted(([a], [b]) => (a < b ? -1 : 1));
  if (isSweep) {
    const exact = JSON.stringify(kept.map(([name, content]) => [name, name === 'lock' || content]));
    return createHash('sha256').update(exact).digest('hex');
  }
  const isAuxiliary = (name: string): boolean => /\.draft|lock|reserve|watermark|segment-lengths|kubeconfig/.test(name);
  const summary = (name: string, content: string | null): unknown =>
    name === 'cluster.json' ? content?.replace(/"(checksum|starts|clusterId)".*/g, '') : content === '';
  return JSON.stringify(kept.flatMap(([name, content]) => (isAuxiliary(name) ? [] : [name, summary(name, content)])));
}

/** Runs a program to its end, and resolves with its file operations in order. */
export async function recordOperations(program: Program): Promise<readonly FileOperation[]> {
  return await runWith(program, undefined, (output, { code, stderr }) => {
    if (code !== 0) throw new Error(`${program.words.join(' ')} failed without a fault: ${stderr}`);
    const files = new Map(readdirSync(output).map((name) => [name, readFileSync(join(output, name), 'latin1')]));
    const names = [...files.keys()].filter((name) => name.startsWith('operation-'));
    return names
      .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))
      .map((name) => {
        const { image, ...rest } = JSON.parse(files.get(name) ?? '') as FileOperation;
        return { ...rest, image: image.map(([path, copy]) => [path, copy && (files.get(copy) ?? '')] as const) };
      });
  });
}

/** Runs a program on a disk that is full for `count` operations, or for good. `failed` lists these operations. */
export function runOnFullDisk(
  program: Program,
  full: { readonly from: number; readonly count?: number | undefined; readonly only?: string },
): Promise<Outcome & { readonly failed: string }> {
  return runWith(program, full, (output, outcome) => {
    const list = join(output, 'failed');
    return { failed: existsSync(list) ? readFileSync(list, 'utf8') : '', ...outcome };
  });
}

async function runWith<Result>(
  { words, folder }: Program,
  full: object | undefined,
  read: (output: string, outcome: Outcome) => Result,
): Promise<Result> {
  const output = mkdtempSync(join(tmpdir(), 'file-faults-'));
  const settings = JSON.stringify({ folder, output, full, isArmed: words[0] !== clusterCall });
  const env = { ...process.env, FILE_FAULTS: settings, THREEMASTER_HOME: `${folder}-home` };
  try {
    const outcome = await new Promise<Outcome>((resolve) => {
      execFile(process.execPath, ['--require', preload, ...words], { env, timeout: 100_000 }, (error, stdout, stderr) =>
        resolve({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr }),
      );
    });
    return read(output, outcome);
  } finally {
    rmSync(output, tree);
  }
}
