/**
 * Writes and reads failure files, from which `threemaster lab replay` reproduces a failed trial (one test run, given by
 * its seed, options and faults). This file does the I/O, and `core/failure.ts` defines the format.
 */

import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';
import { sparePath } from '../../platform/io/files/spare-paths.ts';
import { readTextFile, type TextFileError } from '../../platform/io/files/text-file.ts';
import { packageFolder } from '../../platform/system/library-files.ts';
import { writeOrKeep } from '../common/write-or-keep.ts';
import { pathOfModule, type TestModule } from '../user-code/test-module.ts';
import { type Failure, FailureFileError, failureText, isFailureText, parseFailure } from './core/failure.ts';
import type { Trial } from './core/trial.ts';
import type { FailedTrial } from './reduce.ts';

/** Options that do not affect the run, or that the file has in another place. */
const leftOut: ReadonlySet<string> = new Set([
  'module',
  'simulated',
  'adminToken',
  'failureFile',
  'historyFile',
  'reportFile',
  'keepHistory',
  'onProgress',
  'log',
  'progress',
]);

/** Throws ClusterOptionsError if a failure of a test with these options could not be written to the file. */
export function checkSavable(file: string, given: object): void {
  const path = functionIn(plainOptions(given), 'options');
  if (path === null) return prepareOutputFile(file);
  const remedy = "make the options the default export of a module, and pass its path: module: './my-test.mjs'";
  throw new ClusterOptionsError(`failureFile needs options without functions, but ${path} is a function; ${remedy}`);
}

/** Converts the options that a user has passed into the fields `module` and `options` of a trial. */
export function testOf(given: Partial<TestModule>): Pick<Trial, 'module' | 'options'> {
  return { module: given.module === undefined ? null : pathOfModule(given.module), options: plainOptions(given) };
}

/** Returns a default path for a failure file. It may overwrite an earlier failure file, but never any other file. */
export function spareFailurePath(wanted: string): string {
  return sparePath(wanted, isFailureText);
}

/**
 * Writes the file of a failed trial, and returns its path. A failure can take hours to find: if `file` cannot be
 * written, it goes to a temporary folder.
 */
export function writeFailure(file: string, { trial, trace, violation, servers }: FailedTrial): string {
  const failure = {
    version: packageVersion(),
    node: process.versions.node,
    ...servers,
    violated: [violation.claim],
    ...trial,
    trace: trace ?? '',
  };
  return writeOrKeep(file, (path) => {
    // The paths are relative to the file, so that it can be moved with its project.
    return failureText(withPaths(failure, (each) => relative(dirname(resolve(path)), each).replaceAll(sep, '/')));
  });
}

/** Throws FailureFileError if the file cannot be used. */
export async function readFailure(file: string): Promise<Failure> {
  const text = await readTextFile(file).catch(({ code, message }: TextFileError) => {
    const reason = code === 'ENOENT' ? `${file} does not exist` : message;
    throw new FailureFileError(`${reason}; \`threemaster lab stress\` saves a failure file when a simulated run fails`);
  });
  return withPaths(parseFailure(text, file), (each) => resolve(dirname(file), each));
}

function withPaths(failure: Failure, change: (path: string) => string): Failure {
  const { module, vitest } = failure;
  return {
    ...failure,
    module: module === null ? null : change(module),
    ...(vitest && { vitest: { ...vitest, file: change(vitest.file), cwd: change(vitest.cwd) } }),
  };
}

/** Returns the version of this package. */
export function packageVersion(): string {
  const { version } = JSON.parse(readFileSync(join(packageFolder(), 'package.json'), 'utf8')) as { version: string };
  return version;
}

/** Returns the options that a file needs. */
function plainOptions(given: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(given).filter(([name, value]) => !leftOut.has(name) && value !== undefined));
}

/** Returns the property path of the first function in a value, such as `options.workloads.0`, or null. */
export function functionIn(value: unknown, path: string): string | null {
  if (typeof value === 'function') return path;
  if (typeof value !== 'object' || value === null) return null;
  for (const [name, part] of Object.entries(value)) {
    const found = functionIn(part, `${path}.${name}`);
    if (found !== null) return found;
  }
  return null;
}
