/**
 * The format of a failure file, which `stress`, `fuzz` and `exploreCrashes` write and `replay` reads. It holds the
 * failed trial (the seed, options and faults of one run), which is all that is needed to reproduce the run. A checksum
 * shows whether the file was edited afterwards.
 */

import { RunningHash } from '../../../base/hash.ts';
import { quoted } from '../../../base/shell-word.ts';
import type { FaultPlan } from '../../../cluster/faults/core/plan.ts';
import type { ServerVersions } from '../../../kubernetes/ports/server-catalog.ts';
import type { MessageChange } from './message-change.ts';
import type { Trial } from './trial.ts';

export interface Failure extends Trial, ServerVersions {
  /** The version of threemaster that ran the test. */
  readonly version: string;
  /** The version of Node.js, on which the run of a pod can depend. Absent in files before 0.6.0. */
  readonly node?: string;
  /** The violated claims, such as `cluster: nobody has two seats`. */
  readonly violated: readonly string[];
  /** The digest of all messages between threads. */
  readonly trace: string;
}

/** Version 0.2.0 had three lists of faults instead of `steps`. */
interface FirstFormat extends Omit<Failure, 'subject' | 'steps'> {
  readonly crashes?: string;
  readonly placed: FaultPlan | null;
  readonly changes: readonly MessageChange[];
}

/** The file is not usable. The message says why, and what to do. */
export class FailureFileError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'FailureFileError';
  }
}

/** Returns the line of a report with the command that replays a failure. */
export function replayAdvice(file: string): string {
  return `Run it again: threemaster lab replay ${quoted(file.startsWith('-') ? `./${file}` : file)}`;
}

export function failureText(failure: Failure): string {
  return `${JSON.stringify({ ...failure, checksum: checksumOf(failure) }, null, 2)}\n`;
}

/** Parses a failure file of any version. Throws FailureFileError if it is none, or is changed. */
export function parseFailure(text: string, file: string): Failure {
  const { checksum, ...failure } = objectOf(text, file);
  if (typeof checksum !== 'string' || typeof failure.trace !== 'string')
    throw new FailureFileError(
      `${file} is not a failure file; use a file that \`lab stress\`, \`lab fuzz\` or the option failureFile has saved`,
    );
  if (checksum !== checksumOf(failure))
    throw new FailureFileError(
      `${file} was changed after it was written, so it does not describe the failed run: use the original file`,
    );
  return 'steps' in failure ? failure : fromFirstFormat(failure);
}

/** Returns whether a string is the unmodified content of a failure file. */
export function isFailureText(text: string): boolean {
  try {
    parseFailure(text, '');
    return true;
  } catch {
    return false;
  }
}

function fromFirstFormat({ crashes, placed, changes, ...rest }: FirstFormat): Failure {
  const requests = crashes ? crashes.split(', then ').map((request) => ({ request })) : [];
  const steps = [...(placed?.steps ?? []), ...changes, ...requests];
  return { ...rest, subject: crashes === undefined ? 'workloads' : 'controller', steps };
}

function objectOf(text: string, file: string): Failure & { readonly checksum?: unknown } {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value as Failure;
  } catch {
    // The error below says what was expected.
  }
  throw new FailureFileError(`${file} is not a failure file: it must be a JSON object`);
}

function checksumOf(failure: Failure): string {
  const hash = new RunningHash();
  hash.addText(JSON.stringify(failure));
  return hash.digest();
}
