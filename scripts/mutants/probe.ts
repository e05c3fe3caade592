/** Notes which test file reaches which probe, as lines of `probes.txt`. Vitest runs this before each file. */
import { appendFileSync } from 'node:fs';
import { afterAll, expect } from 'vitest';

const mutantProbes = new Set<number>();
Object.assign(globalThis, { mutantProbes });

afterAll(() => {
  const { testPath } = expect.getState();
  appendFileSync('probes.txt', Array.from(mutantProbes, (number) => `${number}\t${testPath}\n`).join(''));
});
