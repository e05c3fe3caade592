/** The statuses of ended watches, as when a parent sees many children stop. */
import { expect, test } from 'vitest';
import { Mailbox, type Queued } from '../../../src/runtime/host/delivery/mailbox.ts';
import { growthOfReads, linear, numbersBelow } from '../../support/work-growth.ts';

function status(path: string, incarnation = 1): Queued {
  return { input: { type: 'watched', path, incarnation, status: 'terminated' }, link: null, bytes: 0 };
}

test.each([true, false])('the end of a watch drops only its waiting statuses (in order: %s)', (keepsOrder) => {
  const mailbox = new Mailbox(keepsOrder);
  for (const queued of [status('a'), status('b'), status('a', 2), status('b', 2)]) mailbox.push(queued);
  mailbox.dropWatched('a');
  mailbox.push(status('a', 3));
  const taken = numbersBelow(4).map(() => mailbox.shift());
  expect(taken).toEqual([status('b'), status('b', 2), status('a', 3), undefined]);
});

test('the end of a watch does not read the statuses of other watches', () => {
  const growth = growthOfReads(50, (size, counted) => {
    const mailbox = new Mailbox(true);
    for (const index of numbersBelow(size)) mailbox.push(counted(status(`parent/child-${index}`)));
    for (const index of numbersBelow(size)) {
      mailbox.shift();
      mailbox.dropWatched(`parent/child-${index}`);
    }
  });
  expect(growth).toBeLessThan(linear);
});
