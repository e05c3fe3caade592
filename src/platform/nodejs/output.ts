/** Takes over the standard output and error of this process. */
import { type Restore, replace, restoreAll } from './patch.ts';

export function redirectOutput(write: (stream: 'stdout' | 'stderr', bytes: Buffer) => void): Restore {
  const restores = (['stdout', 'stderr'] as const).map((stream) =>
    replace(process[stream], '_write', (bytes: Buffer, _encoding, done) => {
      write(stream, bytes);
      done();
    }),
  );
  return () => restoreAll(restores);
}
