/**
 * The checkpoint file of an operator test, with one line of JSON for each result so far. A later search continues from
 * it, even after a kill, unless the digests in its header show that the test or the operator's code has changed.
 */

import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { atMost } from '../../../lab/controllers/core/crash-report.ts';
import { packageVersion } from '../../../lab/engine/failure-file.ts';
import { countText, errorText } from '../../../lab/reports/core/format.ts';
import { prepareOutputFile } from '../../../platform/io/files/output-file.ts';
import { sparePath } from '../../../platform/io/files/spare-paths.ts';
import { isUndecided, type OperatorResult } from '../core/operator-report.ts';
import type { OperatorSetup } from '../process/run-context.ts';
import type { ProgramCrashOptions, ScenarioCommand } from '../program-options.ts';
import { orNull, sourceFiles } from './source-files.ts';

type Digests = Readonly<Record<string, string>>;

/** The first line. Older versions have written only `test`. */
interface Header {
  /** A digest of what makes it the same search, with the files that the command line of the operator names. */
  readonly test: string;
  /** Digests of all else that decides the results: by a description, and by the path of a file. */
  readonly inputs?: Digests;
  readonly files?: Digests;
}

export interface Resumed {
  readonly results: readonly OperatorResult[];
  /** Says why the file's results are not used, if that is so. */
  readonly notes: readonly string[];
}

const changesMax = 5;
/** Certificates are left out of the digest, because Helm charts generate new ones each time that they are rendered. */
const certificate = /^(?:-----BEGIN |LS0tLS1CRUdJTi)/;

/** Returns the path for a search that the user has not named. It replaces no other file than an earlier search. */
export function spareSearchPath(wanted: string): string {
  return sparePath(wanted, (text) => /^\{"test":"[\da-f]{64}"/.test(text));
}

export class SearchFile {
  readonly path: string;
  readonly #header: Required<Header>;

  /** `module` is the path of the module that has the options, if there is one. */
  constructor(path: string, setup: OperatorSetup, options: ProgramCrashOptions, module: string | null) {
    const { program, programs, isolate, quietMs, manifests } = setup;
    const steps = setup.scenario.flatMap(({ action, conditions }) => [
      ...(typeof action === 'object' && 'command' in action ? [action.command] : []),
      ...conditions.filter((each): each is ScenarioCommand => typeof each !== 'function'),
    ]);
    const outputs = new Set([path, options.failureFile, options.junitFile].map((file) => file && resolve(file)));
    const files = sourceFiles([program, ...Object.values(programs), ...steps, ...(module === null ? [] : [[module]])])
      .filter((file) => !outputs.has(file))
      .map((file) => relative('.', file));
    const secrets = JSON.stringify(
      manifests.filter(({ kind }) => kind === 'Secret'),
      (_key, value: unknown) => (typeof value === 'string' && certificate.test(value) ? null : value),
    );
    const inputs = {
      'the version of Threemaster': packageVersion(),
      'the options': digest(JSON.stringify([programs, options.deployment, isolate, quietMs, options.shard])),
      'a Secret of the manifests': digest(secrets),
    };
    this.path = path;
    this.#header = {
      test: testDigest(setup),
      inputs,
      files: Object.fromEntries(files.map((file) => [file, fileDigest(file)])),
    };
  }

  /**
   * Returns the results that are decided and still valid. Throws ClusterOptionsError if the file is of another test.
   */
  read(): Resumed {
    try {
      // The last line is empty, or was not finished.
      const [first = '{}', ...lines] = readFileSync(this.path, 'utf8').split('\n').slice(0, -1);
      const header: Header = JSON.parse(first);
      if (header.test !== this.#header.test) throw new Error('it belongs to a different operator, scenario or cluster');
      const results = lines.map((line): OperatorResult => JSON.parse(line)).filter((each) => !isUndecided(each));
      const changes = atMost(changesMax, this.#changesSince(header)).join(', ');
      if (changes === '') return { results: results.map((each) => ({ ...each, isResumed: true })), notes: [] };
      const discarded = countText(results.length, 'earlier result');
      return {
        results: [],
        notes: [`The search started over, without the ${discarded} in ${this.path}, because of changes to: ${changes}`],
      };
    } catch (error) {
      throw new ClusterOptionsError(`the search cannot continue from ${this.path}: ${errorText(error)}`);
    }
  }

  begin(known: readonly OperatorResult[]): void {
    prepareOutputFile(this.path);
    writeFileSync(this.path, [this.#header, ...known].map((line) => `${JSON.stringify(line)}\n`).join(''));
  }

  add(result: OperatorResult): void {
    appendFileSync(this.path, `${JSON.stringify(result)}\n`);
  }

  remove(): void {
    rmSync(this.path, { force: true });
  }

  /** A new file counts only through a change of the file that uses it. */
  #changesSince({ inputs, files = {} }: Header): readonly string[] {
    if (inputs === undefined) return ['the version of Threemaster'];
    const now = this.#header;
    return [
      ...Object.keys(now.inputs).filter((name) => inputs[name] !== now.inputs[name]),
      ...Object.keys(files).filter((file) => files[file] !== (now.files[file] ?? fileDigest(file))),
    ];
  }
}

function testDigest(setup: OperatorSetup): string {
  const { program, scenario, prepare, replicas, cluster, namespace, ignore, check, settleMs } = setup;
  const manifests = setup.manifests.filter(({ kind }) => kind !== 'Secret');
  const test = [program, scenario, prepare, manifests, replicas, cluster, namespace, ignore, check, settleMs];
  const plain = (key: string, value: unknown): unknown =>
    key === 'caBundle' ? null : typeof value === 'function' || typeof value === 'bigint' ? String(value) : value;
  const hash = createHash('sha256').update(JSON.stringify(test, plain));
  for (const word of program) if (orNull(() => statSync(word).isFile())) hash.update(readFileSync(word));
  return hash.digest('hex');
}

function fileDigest(path: string): string {
  return orNull(() => digest(readFileSync(resolve(path)))) ?? 'unreadable';
}

function digest(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex').slice(0, 16);
}
