/** One run of a hunt. */
import { Random } from '../../../src/base/random.ts';
import type { PlainTest } from '../../../src/tools/lab/again/failure.ts';
import { violationsOf } from '../../../src/tools/lab/again/violation.ts';
import { WayChanger } from '../../../src/tools/lab/again/way-changer.ts';
import type { TriedOut } from '../../../src/tools/lab/hunt/search.ts';
import { SituationLog } from '../../../src/tools/lab/hunt/situations.ts';
import { type Cluster, runningOf } from '../../cluster/cluster.ts';
import { runTest } from '../again/run-test.ts';

export async function tryOut(test: PlainTest): Promise<TriedOut> {
  const way = new WayChanger(test, null);
  const log = new SituationLog(way, new Random(test.seed, 'places'));
  const onCluster = (cluster: Cluster): void => {
    log.open();
    runningOf(cluster).reports.events$.subscribe(({ type }) => log.happened(type));
  };
  const { verdict, trace, asked } = await runTest(test, { inspector: log, way, onCluster });
  const { messages, situations, rare, places } = log;
  return { violations: violationsOf(verdict), trace: trace ?? '', messages, situations, rare, places, asked };
}
