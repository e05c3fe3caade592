/** Measures the runs of `fuzz` with the built-in workloads per second of CPU time, on this thread. */
import { Random } from '../src/base/random.ts';
import { recordTrial } from '../src/lab/engine/recorded-trial.ts';
import { Fuzzer } from '../src/lab/fuzz/core/fuzzer.ts';
import { generatorFor } from '../src/lab/fuzz/setups.ts';
import { type Figure, processorMsOf } from './statistics.ts';

const runs = 40;

export async function benchFuzzRate(): Promise<Figure[]> {
  const fuzzer = new Fuzzer(await generatorFor(null, [], new Random(1, 'rate')));
  let messages = 0;
  const processorMs = await processorMsOf(async () => {
    for (let run = 0; run < runs; run += 1) {
      const trial = fuzzer.next();
      const result = await recordTrial({ trial, record: 'coverage' });
      fuzzer.learn(trial, result);
      messages += result.coverage?.messages ?? 0;
    }
  });
  const note = `${Math.round(messages / runs)} messages per run`;
  return [{ name: `the first ${runs} runs`, value: (1_000 * runs) / processorMs, unit: 'runs per CPU second', note }];
}
