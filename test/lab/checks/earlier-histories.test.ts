/** The history files of earlier releases get the same verdict as in their own release. */
import { expect, test } from 'vitest';
import { checkHistory, parseHistory } from '../../../src/lab/checks/core/linearizability/history.ts';
import { releases, savedContents, savedFile } from '../../support/fixtures/saved-files/saved-files.ts';

test.for(releases)('the history of %s is read completely', (release) => {
  const records = parseHistory(savedFile(release, 'history.jsonl').toString());
  expect({ records: records.length, verdict: checkHistory(records).type }).toEqual(savedContents(release).history);
  // A history whose reads were all skipped would be linearizable too.
  const forged = records.map((record) => (record.op === 'get' ? { ...record, value: 'never written' } : record));
  expect(checkHistory(forged).type).toBe('ILLEGAL');
});
