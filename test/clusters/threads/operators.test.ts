/**
 * Goal: typical operators continue when the leading master dies. Method: the operators of test/support/operators over HTTPS,
 * with their servers in this process.
 */
import { KubeConfig } from '@kubernetes/client-node';
import { afterEach, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { backups } from '../../support/operators/backups.ts';
import { flunderNotes } from '../../support/operators/flunder-notes.ts';
import { sites } from '../../support/operators/sites.ts';

let cluster: Cluster | undefined;
let end = (): void => {};
let incarnation = new AbortController();

afterEach(async () => {
  incarnation.abort();
  end();
  await cluster?.stop();
  [cluster, end, incarnation] = [undefined, () => {}, new AbortController()];
});

test.each([sites, backups, flunderNotes])(
  'an operator $name survives the death of the leading master',
  async (operator) => {
    const started = await Cluster.start({ masters: 3, nodes: 0 });
    cluster = started;
    end = await operator.install(started, true);
    const config = new KubeConfig();
    config.loadFromFile(started.kubeconfigPath);
    await operator.run({
      config,
      sleep: (durationMs) => new Promise((resolve) => setTimeout(resolve, durationMs)),
      signal: incarnation.signal,
    });
    await operator.trial(started, async () => (await started.leader()).kill());
  },
);
