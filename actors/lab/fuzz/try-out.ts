/** One run of a hunt. */
import { Random } from '../../../src/base/random.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import { MessageInterceptor } from '../../../src/tools/lab/engine/interceptor.ts';
import { violationsOf } from '../../../src/tools/lab/engine/violation.ts';
import { CoverageRecorder } from '../../../src/tools/lab/fuzz/coverage.ts';
import type { TriedOut } from '../../../src/tools/lab/fuzz/search.ts';
import { type Cluster, runningOf } from '../../cluster/cluster.ts';
import { runTest } from '../engine/run-trial.ts';

export async function tryOut(test: Trial): Promise<TriedOut> {
  const way = new MessageInterceptor(test, null);
  const log = new CoverageRecorder(way, new Random(test.seed, 'places'));
  const onCluster = (cluster: Cluster): void => {
    log.open();
    runningOf(cluster).reports.events$.subscribe(({ type }) => log.happened(type));
  };
  const { verdict, trace, asked } = await runTest(test, { inspector: log, way, onCluster });
  const { messages, situations, rare, places } = log;
  return { violations: violationsOf(verdict), trace: trace ?? '', messages, situations, rare, places, asked };
}
