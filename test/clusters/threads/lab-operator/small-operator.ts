/** A project with the operator of test/support/fixtures/small-operator, in a temporary folder. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProgramCrashOptions } from '../../../../src/lab.ts';

export const site = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop', labels: { type: 'site' } } };
export const careful = "export const reconcile = ({ create }) => create('first');";
/** After a crash between its writes, the second Secret is missing. */
export const careless =
  "export const reconcile = async ({ create }) => (await create('first')) && (await create('second'));";
export const crash = 'crash after create secrets default/first in step 1';

export class Project implements Disposable {
  readonly folder = mkdtempSync(join(tmpdir(), 'small-operator-'));

  constructor(rule: string) {
    copyFileSync('test/support/fixtures/small-operator/manager.mjs', this.path('manager.mjs'));
    this.write('rule.mjs', rule);
  }

  get options(): ProgramCrashOptions {
    return {
      program: [process.execPath, this.path('manager.mjs')],
      scenario: [site],
      cluster: { nodes: 0, controllers: [], scheduler: false },
      quietMs: 300,
      settleMs: 1_000,
      junitFile: this.path('junit.xml'),
    };
  }

  path(name: string): string {
    return join(this.folder, name);
  }

  write(name: string, text: string): void {
    writeFileSync(this.path(name), text);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'utf8');
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
