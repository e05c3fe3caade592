/** Writes and reads the files of failed runs. */

import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { type Failure, FailureFileError, failureText, parseFailure } from '../../../src/tools/lab/engine/failure.ts';
import type { StressVerdict } from '../../../src/tools/lab/stress/verdict.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { prepareOutputFile } from '../../io/output-file.ts';
import { readTextFile, type TextFileError } from '../../io/text-file.ts';
import type { TestOptions } from '../stress/new-cluster.ts';
import { pathOfModule, type TestModule } from '../test-module.ts';

export type GivenOptions = Partial<TestModule & TestOptions>;

/** Options that do not affect the run, or that the file has in another place. */
const leftOut: ReadonlySet<string> = new Set([
  'module',
  'simulated',
  'adminToken',
  'failureFile',
  'historyFile',
  'keepHistory',
  'onProgress',
  'log',
  'progress',
]);

/** Throws ClusterOptionsError if a failure of this test could not be saved although it should be. */
export function checkSavable(given: GivenOptions): void {
  if (given.failureFile === undefined) return;
  if (given.simulated === undefined && given.module === undefined)
    throw new ClusterOptionsError(
      'failureFile needs a simulated run, because only such a run can be repeated: add simulated: { seed: 1 }',
    );
  checkPlain(plainOptions(given));
  prepareOutputFile(given.failureFile);
}

/** Throws ClusterOptionsError if options cannot be written to a file. */
export function checkPlain(options: Readonly<Record<string, unknown>>): void {
  const place = functionIn(options, 'options');
  if (place === null) return;
  const remedy = "export them from a module by default, and pass its name: module: './my-test.mjs'";
  throw new ClusterOptionsError(`failureFile needs options without functions, but ${place} has one; ${remedy}`);
}

export interface FailedRun {
  readonly given: GivenOptions;
  readonly verdict: StressVerdict;
  readonly trace: string;
  readonly simulatedSeed: number;
}

/** Writes the file of a violated run, and returns its path. */
export function saveFailure(file: string, { given, verdict, trace, simulatedSeed }: FailedRun): string {
  return writeFailure(file, {
    version: packageVersion(),
    violated: violatedClaims(verdict),
    seed: simulatedSeed,
    module: given.module === undefined ? null : pathOfModule(given.module),
    options: plainOptions(given),
    placed: null,
    changes: [],
    moments: [],
    trace,
  });
}

/**
 * Returns the path of the written file. A failure can take hours to find: if `file` cannot be written, it goes to a
 * temporary folder.
 */
export function writeFailure(file: string, failure: Failure): string {
  try {
    return writeAt(file, failure);
  } catch {
    return writeAt(join(mkdtempSync(join(tmpdir(), 'failure-')), basename(file)), failure);
  }
}

/** The path of the module is written relative to the file, so that both can be moved together. */
function writeAt(file: string, failure: Failure): string {
  const module = failure.module === null ? null : relative(dirname(resolve(file)), failure.module);
  prepareOutputFile(file);
  writeFileSync(file, failureText({ ...failure, module }));
  return file;
}

/** Throws FailureFileError if the file cannot be used. */
export async function readFailure(file: string): Promise<Failure> {
  const text = await readTextFile(file).catch(({ code, message }: TextFileError) => {
    const reason = code === 'ENOENT' ? `${file} does not exist` : message;
    throw new FailureFileError(`${reason}; a violated simulated run of \`threemaster lab stress\` writes such a file`);
  });
  const failure = parseFailure(text, file, packageVersion());
  return failure.module === null ? failure : { ...failure, module: join(dirname(resolve(file)), failure.module) };
}

function violatedClaims({ findings }: Pick<StressVerdict, 'findings'>): readonly string[] {
  return findings.flatMap(({ about, claim, outcome }) => (outcome === 'violated' ? [`${about}: ${claim}`] : []));
}

/** Returns the version of this package. */
export function packageVersion(): string {
  const worker = createRequire(import.meta.url).resolve('#workers/history');
  const { version } = JSON.parse(readFileSync(join(worker, '../../../package.json'), 'utf8')) as { version: string };
  return version;
}

/** Returns the options that a file needs. */
export function plainOptions(given: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(given).filter(([name, value]) => !leftOut.has(name) && value !== undefined));
}

/** Returns the place of the first function, such as `options.workloads.0`, or null. */
function functionIn(value: unknown, place: string): string | null {
  if (typeof value === 'function') return place;
  if (typeof value !== 'object' || value === null) return null;
  for (const [name, part] of Object.entries(value)) {
    const found = functionIn(part, `${place}.${name}`);
    if (found !== null) return found;
  }
  return null;
}
