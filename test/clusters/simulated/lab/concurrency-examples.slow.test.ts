/** `fuzz` finds the bugs of examples/concurrency without a hint, and the trace of each names its cause. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { fuzz, replay } from '../../../../src/lab.ts';
import { tracePageIn } from '../../../support/trace-page.ts';

const folder = mkdtempSync(join(tmpdir(), 'concurrency-'));

afterAll(() => rmSync(folder, { recursive: true }));

test.for([
  [
    'missing-fence',
    /client-\d +(paused|isolate begins|delay begins)[^]*\^ .* lost the lock tickets.* ticket\/last = \d/,
  ],
  ['check-then-act', /client-\d read that room\/guest did not exist.* after client-\d.* had written room\/guest/],
  [
    'double-leader',
    /client-\d wrote \S*leases\S+, was (paused|cut off), and wrote configmaps\S+ after client-\d had written \S*leases/,
  ],
] as const)('%s', async ([name, cause]) => {
  const options = { runsMax: 400, minutes: 20, failuresMax: 1, threads: 1, folder };
  const { failures, text } = await fuzz(`examples/concurrency/${name}.mjs`, options);
  expect(text).toContain('VIOLATED');
  using run = await replay(failures[0]?.file ?? '');
  expect(run.isSame).toBe(true);
  expect(run.before(run.violation).text).toMatch(cause);
  const { title, rows } = tracePageIn(run.toHtml());
  expect(title).toMatch(/^The invariant ".+" was violated$/);
  expect(rows.map(({ from }) => from)).toEqual(expect.arrayContaining(['client-0', 'client-1']));
});

test('a search that is aborted reports what it has found', async () => {
  const interrupt = new AbortController();
  const onProgress = ({ failures }: { failures: number }): void => void (failures > 0 && interrupt.abort());
  const options = { minutes: 20, threads: 1, folder, signal: interrupt.signal, onProgress };
  expect(await fuzz('examples/concurrency/check-then-act.mjs', options)).toMatchObject({
    outcome: 'violated',
    undecided: [],
  });
});
