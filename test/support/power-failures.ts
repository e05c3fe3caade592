/** Lets a test decide what a power failure leaves in the volumes of simulated pods, which is otherwise drawn. */
import { onTestFinished, vi } from 'vitest';
import type { DataOutcome, DirtyFile } from '../../src/runtime/sim/disk/dirty-file.ts';
import { Volume } from '../../src/runtime/sim/disk/volume.ts';

/** The fate of all that no sync has covered. */
export interface Fate {
  /** Created, renamed and removed files, and their attributes. */
  readonly names: 'kept' | 'lost';
  /** With `zeros`, a file has its new size, but zeros in place of the appended bytes. */
  readonly data: 'kept' | 'lost' | 'zeros';
}

export const allLost: Fate = { names: 'lost', data: 'lost' };

const { losePower } = Volume.prototype;

/** Applies to each later power failure of the running test. */
export function decidePowerFailures({ names, data }: Fate): void {
  const outcomeOf = (dirty: DirtyFile): DataOutcome => {
    const version = dirty.changes.findLastIndex(({ isSynced }) => isSynced || data === 'kept') + 1;
    const sizeVersion = data === 'zeros' ? dirty.changes.length : version;
    return { sizeVersion, size: dirty.sizeAt(sizeVersion), versionOf: () => version };
  };
  const spy = vi.spyOn(Volume.prototype, 'losePower').mockImplementation(function decided(this: Volume, machine) {
    return losePower.call(this, machine, ({ metadata, files }) => ({
      metadata: names === 'kept' ? metadata : [],
      files: new Map(files.map((dirty) => [dirty, outcomeOf(dirty)])),
    }));
  });
  onTestFinished(() => spy.mockRestore());
}
