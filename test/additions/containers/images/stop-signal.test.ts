/** The signal of an image becomes a number, or nothing. */
import { expect, test } from 'vitest';
import { signalNumber } from '../../../../src/additions/containers/images/stop-signal.ts';

test.each([
  ['SIGTERM', 15],
  ['quit', 3],
  ['SIGWINCH', 28],
  ['9', 9],
  ['64', 64],
  ['SIGPOLL', 29],
  ['SIGRTMIN', 34],
  ['SIGRTMIN+3', 37],
  ['RTMAX-1', 63],
])('%s is %i', (text, number) => {
  expect(signalNumber(text)).toBe(number);
});

test.each([
  'TERM 1; echo owned > /tmp/owned; #',
  'TERM\nreboot',
  '$(reboot)',
  '15 1',
  '-1',
  '0',
  '65',
  'RTMIN-1',
  'RTMIN+31',
  'RTMAX+1',
  'toString',
  '',
  'SIG',
])('%j is not a signal', (text) => {
  expect(signalNumber(text)).toBeNull();
});
