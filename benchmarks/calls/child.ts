/** The small actor of which the benchmark `calls` spawns many. */
import { range } from 'rxjs';
import { defineActor } from 'threemaster';

export default defineActor(import.meta.url, (context) => ({
  tells: { note: () => {}, log: () => context.log('noted'), quit: () => context.stop() },
  asks: { echo: (value: unknown) => value },
  streams: { count: (count: number) => range(0, count) },
}));
