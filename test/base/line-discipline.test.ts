/** The keys of an emulated terminal. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../src/base/bytes.ts';
import { LineDiscipline } from '../../src/base/line-discipline.ts';

/** Types the keys byte by byte, and returns the echo and the events. */
function typed(keys: string): readonly [string, readonly string[]] {
  const discipline = new LineDiscipline();
  const results = [...utf8(keys)].map((byte) => discipline.type(Uint8Array.of(byte)));
  const events = results.flatMap((result) => result.events);
  return [
    results.map(({ echo }) => utf8Text(echo)).join(''),
    events.map((event) => (event.type === 'input' ? utf8Text(event.bytes) : event.type)),
  ];
}

const rubOut = '\b \b';

test.each([
  ['Enter', 'a\rb\n', 'a\r\nb\r\n', ['a\n', 'b\n']],
  ['Backspace', '\x7fä😀\x7f\r', `ä😀${rubOut}\r\n`, ['ä\n']],
  ['Ctrl-W', 'a bc \x17\r', `a bc ${rubOut.repeat(3)}\r\n`, ['a \n']],
  ['Ctrl-U', 'a b\x15\r', `a b${rubOut.repeat(3)}\r\n`, ['\n']],
  ['Ctrl-C', 'a\x03b\r', 'a^C\r\nb\r\n', ['interrupt', 'b\n']],
  ['Ctrl-D', 'a\x04\x04b\r', 'ab\r\n', ['a', 'endOfFile', 'b\n']],
  ['arrow keys', 'a\x1b[A\x1bOB\x1b[1;5Cb\r', 'ab\r\n', ['ab\n']],
])('%s', (_name, keys, echo, events) => {
  expect(typed(keys)).toEqual([echo, events]);
});

test('the end of the input completes an unfinished line', () => {
  expect(new LineDiscipline().type(utf8('a'), true).events).toEqual([{ type: 'input', bytes: utf8('a') }]);
});
