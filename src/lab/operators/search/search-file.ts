/** The results of a search so far, one line each. A later search continues from them, also after a kill. */

import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { prepareOutputFile } from '../../../platform/io/output-file.ts';
import { errorText } from '../../reports/core/format.ts';
import { isUnsteady, type OperatorResult } from '../core/process/operator-report.ts';
import type { OperatorSetup } from '../process/run-context.ts';

export class SearchFile {
  readonly path: string;
  /** A digest of all that decides the results, with the files that the command line of the operator names. */
  readonly #test: string;

  constructor(path: string, setup: OperatorSetup) {
    const { program, scenario, prepare, replicas, cluster, namespace, ignore, check, settleMs } = setup;
    // Charts draw new certificates each time that they are rendered.
    const manifests = setup.manifests.filter(({ kind }) => kind !== 'Secret');
    const test = [program, scenario, prepare, manifests, replicas, cluster, namespace, ignore, check, settleMs];
    const plain = (key: string, value: unknown): unknown =>
      key === 'caBundle' ? null : typeof value === 'function' || typeof value === 'bigint' ? String(value) : value;
    const hash = createHash('sha256').update(JSON.stringify(test, plain));
    for (const word of program.filter(isFile)) hash.update(readFileSync(word));
    this.path = path;
    this.#test = JSON.stringify({ test: hash.digest('hex') });
  }

  /** Returns the results that are decided. Throws ClusterOptionsError if the file is not of this test. */
  read(): readonly OperatorResult[] {
    try {
      // The last line is empty, or was not finished.
      const [test, ...results] = readFileSync(this.path, 'utf8').split('\n').slice(0, -1);
      if (test === this.#test) return results.map((line) => JSON.parse(line)).filter((each) => !isUnsteady(each));
      throw new Error('it belongs to a different operator, scenario or cluster');
    } catch (error) {
      throw new ClusterOptionsError(`the search cannot continue from ${this.path}: ${errorText(error)}`);
    }
  }

  begin(known: readonly OperatorResult[]): void {
    prepareOutputFile(this.path);
    writeFileSync(this.path, `${this.#test}\n`);
    for (const result of known) this.add(result);
  }

  add(result: OperatorResult): void {
    appendFileSync(this.path, `${JSON.stringify(result)}\n`);
  }

  remove(): void {
    rmSync(this.path, { force: true });
  }
}

function isFile(word: string): boolean {
  try {
    return statSync(word).isFile();
  } catch {
    return false;
  }
}
